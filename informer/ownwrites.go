package informer

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// This file tells a controller what its reconcile has written. The functions do nothing unless ctx belongs to a reconcile.

// recordWrite makes the key's next reconcile wait until the write is cached, and keeps the write's event from ending a backoff.
func (s *stages) recordWrite(ctx context.Context, object metav1.Object) {
	current := reconcileOf(ctx)
	if current == nil {
		return
	}
	current.controller.retries.wrote(current.key, object.GetResourceVersion())
	if s.expectsEventFor(object) {
		current.controller.config.Gate.Wrote(current.key, s.cacheOf(object.GetNamespace()), object.GetResourceVersion())
	}
}

// expectsEventFor reports whether the watch will show a write to object. A cached object gets an event even if the write
// takes it out of the selectors. For any other, only the server can evaluate a field or shard selector.
func (s *stages) expectsEventFor(object metav1.Object) bool {
	cache := s.cacheOf(object.GetNamespace())
	if cache == nil {
		return false
	}
	_, _, cached := cache.Known(Key(object))
	return cached || s.selectors.surelySelect(object)
}

// recordDeletion keeps a deletion's event from ending a backoff. If the object was already terminating, others decide when it goes.
func recordDeletion(ctx context.Context, object metav1.Object) {
	if current := reconcileOf(ctx); current != nil && object.GetDeletionTimestamp() == nil {
		current.controller.retries.wrote(current.key, deletionOf(object.GetName()))
	}
}

// recordIfGone notes that a patch did not find the reconciled object itself. The controller does not count that as a failure.
func (s *stages) recordIfGone(ctx context.Context, key types.NamespacedName, err error) {
	if current := reconcileOf(ctx); current != nil && current.controller.primary == s && current.key == key && apierrors.IsNotFound(err) {
		current.objectGone.Store(true)
	}
}
