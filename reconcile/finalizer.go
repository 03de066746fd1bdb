package reconcile

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/internal/base/collect"
)

// HasFinalizer reports whether o has the named finalizer.
func HasFinalizer(o metav1.Object, name string) bool {
	return slices.Contains(o.GetFinalizers(), name)
}

// AddFinalizer adds the named finalizer to o and reports whether it was missing. Write the
// finalizer before creating the resources that it cleans up. The API server rejects new finalizers
// on an object that is being deleted.
func AddFinalizer(o metav1.Object, name string) (changed bool) {
	if HasFinalizer(o, name) {
		return false
	}
	o.SetFinalizers(append(slices.Clone(o.GetFinalizers()), name))
	return true
}

// RemoveFinalizer removes the named finalizer from o and reports whether it was present. Other
// finalizers keep their order.
func RemoveFinalizer(o metav1.Object, name string) (changed bool) {
	if !HasFinalizer(o, name) {
		return false
	}
	o.SetFinalizers(collect.Filter(o.GetFinalizers(), func(f string) bool { return f != name }))
	return true
}
