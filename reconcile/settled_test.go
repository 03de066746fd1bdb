package reconcile

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
)

func TestRunNoLongerCountsAsReconciledOnceItsResourceVersionChanges(t *testing.T) {
	var s Settled
	key := types.NamespacedName{Name: "run"}
	s.AddWithout(key, "1", "pod", "uid")
	if name, uid := s.Without(key); !s.Is(key, "1") || name != "pod" || uid != "uid" {
		t.Errorf("got %+v, want version 1 without the pod", s.byKey)
	}
	if s.Add(key, "2"); s.Is(key, "3") || s.Len() != 0 {
		t.Errorf("got %+v, want no record after the version changed", s.byKey)
	}
}
