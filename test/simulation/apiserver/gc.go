package apiserver

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Collect runs one pass of garbage collection. It deletes objects whose owners are gone, and processes the orphan and
// foregroundDeletion finalizers.
func (a Actor) Collect() {
	for _, o := range a.server.Orphans() {
		_, _ = a.Delete(o.Resource, o.Key, metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &o.UID}})
	}
	for _, owner := range a.server.all(func(o *Object) bool { return o.GetDeletionTimestamp() != nil }) {
		switch owned := a.server.all(func(o *Object) bool { return owns(owner, o) }); {
		case slices.Contains(owner.GetFinalizers(), metav1.FinalizerOrphanDependents):
			for _, o := range owned {
				_ = a.Release(o.resource.Name(), o.Key(), owner.GetUID())
			}
			a.dropFinalizer(owner, metav1.FinalizerOrphanDependents)
		case slices.Contains(owner.GetFinalizers(), metav1.FinalizerDeleteDependents):
			for _, o := range owned {
				_, _ = a.Delete(o.resource.Name(), o.Key(), metav1.DeleteOptions{})
			}
			if len(owned) == 0 {
				a.dropFinalizer(owner, metav1.FinalizerDeleteDependents)
			}
		}
	}
}

func (a Actor) dropFinalizer(o *Object, name string) {
	_, _ = Change(a, o.resource.Name(), "", o.Key(), func(m *map[string]any) {
		u := &unstructured.Unstructured{Object: *m}
		u.SetFinalizers(slices.DeleteFunc(u.GetFinalizers(), func(f string) bool { return f == name }))
	})
}

func owns(owner, o *Object) bool {
	return slices.ContainsFunc(o.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == owner.GetUID() })
}

// all returns the matching objects of all resources in a deterministic order.
func (s *Server) all(which func(*Object) bool) (found []*Object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, resource := range sortedKeys(s.objects) {
		for _, o := range s.sortedLocked(resource) {
			if which(o) {
				found = append(found, o)
			}
		}
	}
	return found
}
