package indexer

import (
	"context"
	"errors"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
)

var (
	errClusterScoped = errors.New("the resource is cluster-scoped, but the key has a namespace; " +
		"remove it, or replace handler.EnqueueOwner with handler.EnqueueClusterOwner")
	errNamespaced = errors.New("the resource is namespaced, but the key has no namespace; " +
		"add it, or replace handler.EnqueueClusterOwner with handler.EnqueueOwner")
)

// scopeCheck reports lookups that can never succeed, because the key has the wrong scope. A
// reconciler would otherwise take the object for deleted. The scope is learned from cached keys.
type scopeCheck struct {
	sawNamespaced, sawClusterScoped atomic.Bool

	logged atomic.Bool
	logger atomic.Pointer[klog.Logger] // nil before Indexer.Run
}

func (c *scopeCheck) setLogger(ctx context.Context) {
	logger := klog.FromContext(ctx)
	c.logger.Store(&logger)
}

func (c *scopeCheck) recordKey(key types.NamespacedName) {
	saw := &c.sawNamespaced
	if key.Namespace == "" {
		saw = &c.sawClusterScoped
	}
	if !saw.Load() {
		saw.Store(true)
	}
}

// checkMissingKey logs the first key that was not found and has the wrong scope.
func (c *scopeCheck) checkMissingKey(resource string, key types.NamespacedName) {
	namespaced, clusterScoped := c.sawNamespaced.Load(), c.sawClusterScoped.Load()
	if namespaced == clusterScoped || namespaced == (key.Namespace != "") || key.Name == "" || c.logged.Swap(true) {
		return
	}
	logger, err := klog.Background(), errClusterScoped
	if l := c.logger.Load(); l != nil {
		logger = *l
	}
	if namespaced {
		err = errNamespaced
	}
	logger.Error(err, "Cache lookup with a key of the wrong scope", "resource", resource, "key", key)
}
