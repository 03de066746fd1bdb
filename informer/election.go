package informer

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"

	"millrace/internal/controller/leader"
)

// An election lets a group run only while its process holds a Lease.
type election struct {
	lease     types.NamespacedName
	term      leader.Term
	isLeader  atomic.Bool
	setMetric func(isLeader bool)
	denial    atomic.Pointer[denial] // nil unless the server rejects the requests for the Lease
}

// ElectLeader makes [Group.Run] wait until this replica holds the named Lease, before it starts any informer. An empty
// namespace selects that of the pod, or of the kubeconfig's context. The replicas need the RBAC verbs get, create, update
// and watch on Leases there. Call it once, before Run.
//
// On shutdown, Run releases the Lease after the last reconcile, and a standby takes over at once. After a crash, it takes over in
// about 15 s. If the Lease cannot be renewed for 10 s, Run cancels the running reconciles and returns an error. Exit then.
// If the server denies access to the Lease, /readyz fails, and Run returns the cause after two minutes.
func (g *Group) ElectLeader(namespace, name string) {
	g.mustNotHaveStarted("ElectLeader")
	if g.election != nil {
		panic("informer: ElectLeader was called twice")
	}
	g.election = &election{lease: types.NamespacedName{Namespace: namespace, Name: name}, setMetric: g.metrics.Leader(name)}
}

func (g *Group) isStandby() bool { return g.election != nil && !g.election.isLeader.Load() }

// whileLeading calls work once this replica is the leader, or at once if the group has no election.
func (g *Group) whileLeading(ctx context.Context, work func(context.Context) error) error {
	e := g.election
	if e == nil {
		return work(ctx)
	}
	lease, err := completeLease(e.lease)
	if err != nil {
		return fmt.Errorf("ElectLeader: %w", err)
	}
	leases, err := coordination.NewForConfigAndClient(g.config, g.httpClient)
	if err != nil {
		return err
	}
	ctx, giveUp := context.WithCancelCause(ctx)
	defer giveUp(nil)
	lock, err := leader.NewLock(lease, "", leaseAccess{LeaseInterface: leases.Leases(lease.Namespace), denial: &e.denial, giveUp: giveUp})
	if err != nil {
		return err
	}
	held, onLost := context.WithCancelCause(context.WithoutCancel(ctx))
	defer onLost(nil)
	timing := leader.Timing{LeaseDuration: 15 * time.Second, RenewDeadline: 10 * time.Second, RetryPeriod: 2 * time.Second}
	err = leader.Run(ctx, timing, lock, func(ctx context.Context) error {
		e.term.Begin(held)
		e.isLeader.Store(true)
		e.setMetric(true)
		defer e.setMetric(false)
		return work(ctx)
	}, onLost)
	if cause, ok := errors.AsType[*denial](context.Cause(ctx)); ok {
		return cause
	}
	return err
}

// completeLease validates the Lease's name, and gives it the default namespace if it has none.
func completeLease(lease types.NamespacedName) (_ types.NamespacedName, err error) {
	if problems := validation.IsDNS1123Subdomain(lease.Name); len(problems) > 0 {
		return lease, fmt.Errorf("%q cannot be the name of a Lease: %s", lease.Name, strings.Join(problems, "; "))
	}
	if lease.Namespace == "" {
		lease.Namespace, _, err = defaultKubeconfig().Namespace()
	}
	if clientcmd.IsEmptyConfig(err) {
		err = fmt.Errorf("pass the namespace of the Lease %s, because there is no kubeconfig or pod to take it from", lease.Name)
	}
	return lease, err
}
