package shard

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
)

// fakeLeases is an in-memory Lease client whose requests can be made slow, hang or fail.
type fakeLeases struct {
	coordination.LeaseInterface

	mu      sync.Mutex
	leases  map[string]*coordinationv1.Lease
	version int
	slow    time.Duration // the latency of List
	hang    bool          // every request hangs
	refuse  bool          // every write fails
}

var errRefused = errors.New("it is refused")

// request calls the function do while holding the mutex. If s.hang is set, request instead waits for ctx
// without the mutex, because synctest's clock stops while any goroutine waits for a mutex.
func (s *fakeLeases) request(ctx context.Context, do func() error) error {
	s.mu.Lock()
	if s.hang {
		s.mu.Unlock()
		<-ctx.Done()
		return ctx.Err()
	}
	defer s.mu.Unlock()
	return do()
}

func (s *fakeLeases) put(lease *coordinationv1.Lease) (*coordinationv1.Lease, error) {
	if s.refuse {
		return nil, errRefused
	}
	if there := s.leases[lease.Name]; there != nil && there.ResourceVersion != lease.ResourceVersion {
		return nil, apierrors.NewConflict(schema.GroupResource{Resource: "leases"}, lease.Name, errors.New("it has changed"))
	}
	s.version++
	stored := lease.DeepCopy()
	stored.ResourceVersion = strconv.Itoa(s.version)
	s.leases[lease.Name] = stored
	return stored.DeepCopy(), nil
}

func (s *fakeLeases) Create(ctx context.Context, lease *coordinationv1.Lease, _ metav1.CreateOptions) (made *coordinationv1.Lease, err error) {
	return made, s.request(ctx, func() error { made, err = s.put(lease); return err })
}

func (s *fakeLeases) Update(ctx context.Context, lease *coordinationv1.Lease, _ metav1.UpdateOptions) (made *coordinationv1.Lease, err error) {
	return made, s.request(ctx, func() error { made, err = s.put(lease); return err })
}

func (s *fakeLeases) Get(ctx context.Context, name string, _ metav1.GetOptions) (found *coordinationv1.Lease, err error) {
	return found, s.request(ctx, func() error {
		if found = s.leases[name].DeepCopy(); found == nil {
			return apierrors.NewNotFound(schema.GroupResource{Resource: "leases"}, name)
		}
		return nil
	})
}

// List takes its snapshot before sleeping, so a slow response is stale when it arrives.
func (s *fakeLeases) List(ctx context.Context, _ metav1.ListOptions) (list *coordinationv1.LeaseList, err error) {
	err = s.request(ctx, func() error {
		list = &coordinationv1.LeaseList{}
		for _, lease := range s.leases {
			list.Items = append(list.Items, *lease.DeepCopy())
		}
		return nil
	})
	time.Sleep(s.slow)
	return list, err
}

// setLease creates or replaces a Lease with the given holder and annotations.
func (s *fakeLeases) setLease(t *testing.T, name, holder string, annotations map[string]string) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	lease := &coordinationv1.Lease{Name: name, Annotations: annotations}
	lease.Spec.HolderIdentity = &holder
	if there := s.leases[name]; there != nil {
		lease.ResourceVersion = there.ResourceVersion
	}
	if _, err := s.put(lease); err != nil {
		t.Fatal(err)
	}
}
