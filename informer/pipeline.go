package informer

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/stagemetrics"
	"millrace/reflector"
)

// A pipeline fills a cache with the objects of one namespace, or of all namespaces. Each watch needs its own cache, because a
// cache records the resourceVersion that its watch has reached.
type pipeline struct {
	namespace string // empty for all
	reflector *reflector.Reflector
	deltas    *fifo.FIFO
	cache     *indexer.Indexer

	// Only the reflector's goroutine uses the fields below.
	syncTimeout   time.Duration
	startedAt     time.Time
	hasListed     bool
	syncErr       error // why the initial list was abandoned
	stopReflector context.CancelFunc
}

// newPipeline connects reflector → transform → FIFO → indexer.
func newPipeline(client rest.Interface, cfg Config, namespace string, metrics stagemetrics.Chain) *pipeline {
	p := &pipeline{namespace: namespace, cache: indexer.New(cfg.Resource.Resource), syncTimeout: cfg.SyncTimeout}
	p.deltas = fifo.New(p.cache, fifo.Config{Transform: cfg.Transform, Trace: metrics.FIFO})

	source := cfg.Reflector
	source.Namespace = namespace
	source.Trace = source.Trace.Then(metrics.Source).Then(reflector.Trace{
		Listed: func(reflector.List) { p.hasListed = true },
		Failed: p.abandonOverdueSync,
	})
	if len(cfg.Namespaces) > 1 {
		source.Rand = nil // reflectors cannot share one
	}
	p.reflector = reflector.New(client, cfg.Resource.Resource, p.deltas, source)
	return p
}

// String names the pipeline in errors and logs.
func (p *pipeline) String() string {
	if p.namespace == "" {
		return p.cache.Name()
	}
	return p.cache.Name() + " in " + p.namespace
}

func (p *pipeline) runReflector(ctx context.Context) error {
	ctx, p.stopReflector = context.WithCancel(ctx)
	defer p.stopReflector()
	p.startedAt = time.Now()
	err := p.reflector.Run(ctx)
	return errors.Join(err, p.syncErr)
}

// abandonOverdueSync stops the reflector if its initial list fails after the sync timeout.
func (p *pipeline) abandonOverdueSync(failure reflector.Failure) {
	if p.hasListed || p.syncTimeout < 0 || time.Since(p.startedAt) < p.syncTimeout {
		return
	}
	var fix string
	switch {
	case apierrors.IsNotFound(failure.Err):
		fix = "; install the CRD, check Config.Resource, and set no namespace for a cluster-scoped kind"
	case apierrors.IsForbidden(failure.Err):
		fix = "; grant the RBAC verbs list and watch, or set Config.Namespaces to the namespaces that allow them"
	}
	p.syncErr = fmt.Errorf("the cache of %s %w after %v: %w%s", p, ErrNotSynced, p.syncTimeout, failure.Err, fix)
	p.stopReflector()
}
