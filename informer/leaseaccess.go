package informer

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
)

// A denial is the rejection of a request for the Lease. The elector only retries, so its replica would look like a healthy standby.
type denial struct {
	verb  string
	since time.Time
	err   error
}

func (d *denial) Error() string {
	return fmt.Sprintf("cannot %s the Lease: %v; check that its namespace exists, and grant the RBAC verbs get, create, update and watch on Leases",
		d.verb, d.err)
}

// leaseAccess is a client for the Leases of one namespace. It keeps the current denial, and calls giveUp if that lasts.
type leaseAccess struct {
	coordination.LeaseInterface

	denial *atomic.Pointer[denial]
	giveUp context.CancelCauseFunc
}

func (a leaseAccess) Leases(string) coordination.LeaseInterface { return a }

func (a leaseAccess) Get(ctx context.Context, name string, options metav1.GetOptions) (*coordinationv1.Lease, error) {
	lease, err := a.LeaseInterface.Get(ctx, name, options)
	a.record("get", err)
	return lease, err
}

func (a leaseAccess) Create(ctx context.Context, lease *coordinationv1.Lease, options metav1.CreateOptions) (*coordinationv1.Lease, error) {
	lease, err := a.LeaseInterface.Create(ctx, lease, options)
	a.record("create", err)
	return lease, err
}

func (a leaseAccess) Update(ctx context.Context, lease *coordinationv1.Lease, options metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	lease, err := a.LeaseInterface.Update(ctx, lease, options)
	a.record("update", err)
	return lease, err
}

func (a leaseAccess) record(verb string, err error) {
	earlier := a.denial.Load()
	isDenied := apierrors.IsForbidden(err) || verb == "create" && apierrors.IsNotFound(err) // the namespace does not exist
	switch {
	case isDenied && (earlier == nil || earlier.verb != verb):
		a.denial.Store(&denial{verb: verb, since: time.Now(), err: err})
	case isDenied && time.Since(earlier.since) >= defaultSyncTimeout:
		a.giveUp(earlier)
	case err == nil && earlier != nil && (verb != "get" || earlier.verb != "update"): // each update follows a get
		a.denial.Store(nil)
	}
}
