// Package leader runs work only while this replica holds a Lease. It adds two
// guarantees to client-go's elector: work stops at the renew deadline, and the
// Lease is released only after work has returned.
package leader

import (
	"context"
	"errors"
	"fmt"
	"os"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"

	"millrace/internal/config"
	"millrace/reconcile"
	"millrace/shard"
)

// LeaseName is also the name in leader_election_master_status.
const LeaseName = "millrace-controller"

var errLeaseLost = errors.New("the Lease was lost to another replica or could not be renewed")

// Run runs work while this process holds the Lease, and at most once. It
// returns when work has returned, with its error; the Lease is given back only
// then, so that a successor never meets our last writes.
//
// When the Lease is lost, a successor may be at work already: lose is called
// with errLeaseLost, for everything to stop at once, and so is work's ctx
// cancelled; lead then returns that error, and the process should end.
func Run(ctx context.Context, cfg config.Config, lock resourcelock.Interface, work func(context.Context) error, lose context.CancelCauseFunc) error {
	// The election outlives ctx: it keeps renewing until work has returned.
	electing, resign := context.WithCancel(context.WithoutCancel(ctx))
	defer resign()
	leading := make(chan struct{})
	held := &heldLock{Interface: lock, deadline: cfg.RenewDeadline, lapsed: make(chan struct{})}
	defer held.stop()
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Name:            lock.Describe(),
		Lock:            held,
		LeaseDuration:   cfg.LeaseDuration,
		RenewDeadline:   cfg.RenewDeadline,
		RetryPeriod:     cfg.RetryPeriod,
		ReleaseOnCancel: true,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) { close(leading) },
			OnStoppedLeading: func() {}, // it must be there; ended says it
			OnNewLeader: func(who string) {
				if who != lock.Identity() {
					klog.FromContext(ctx).Info("another replica holds the Lease", "lease", lock.Describe(), "holder", who)
				}
			},
		},
	})
	if err != nil {
		return fmt.Errorf("leader election: %w", err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		elector.Run(electing)
	}()
	defer func() {
		held.giveBack()
		resign()
		<-ended
	}()

	select {
	case <-leading:
	case <-ctx.Done():
		return nil
	}
	working, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	unwatch := watchLoss(ended, held.lapsed, func(err error) { lose(err); stop(err) })
	defer unwatch()
	if err = work(working); errors.Is(context.Cause(working), errLeaseLost) {
		return errLeaseLost
	}
	return err
}

// While is fn for as long as ctx lives: its end is the end of every reconcile.
func While(ctx context.Context, fn reconcile.Func) reconcile.Func {
	return func(one context.Context, key types.NamespacedName) (reconcile.Result, error) {
		one, cancel := context.WithCancelCause(one)
		defer cancel(nil)
		defer context.AfterFunc(ctx, func() { cancel(context.Cause(ctx)) })()
		return fn(one, key)
	}
}

// watchLoss calls stop when the election ends by itself or the Lease has lapsed.
// What it returns ends the watching, and waits for it.
func watchLoss(ended, lapsed <-chan struct{}, stop func(error)) func() {
	quit, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-ended:
			stop(errLeaseLost)
		case <-lapsed:
			stop(errLeaseLost)
		case <-quit:
		}
	}()
	return func() { close(quit); <-done }
}

// NewLock is the Lease as this replica sees it.
func NewLock(cfg config.Config, leases coordination.LeasesGetter) (resourcelock.Interface, error) {
	name, err := identity(cfg.PodName)
	if err != nil {
		return nil, err
	}
	return &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: cfg.Namespace, Name: LeaseName},
		Client:     leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: name},
	}, nil
}

// identity names this replica in the Lease. In a pod it is the pod's name: a
// container that is started again after a crash takes its own Lease up at once,
// since kubelet starts it only when its predecessor is dead. Elsewhere nobody
// vouches for that, so each process is somebody else and waits for the Lease of
// the last one to run out.
func identity(podName string) (string, error) {
	if podName != "" {
		return podName, nil
	}
	host, err := os.Hostname()
	if err != nil {
		return "", fmt.Errorf("naming this replica: %w", err)
	}
	return host + "_" + string(uuid.NewUUID()), nil
}

// AfterShards is work on everything, by who leads: it begins when nobody works on a share of
// it any more, as when an install that had shards has one leader again.
func AfterShards(leader *shard.Leader, work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := leader.AwaitUnclaimed(ctx); err != nil {
			return fmt.Errorf("waiting for sharded replicas to stop: %w", err)
		}
		return work(ctx)
	}
}

// UnlessStopped is work, but to be told to stop while still waiting for the
// first lists is no failure.
func UnlessStopped(told context.Context, work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := work(ctx)
		if told.Err() != nil && errors.Is(err, context.Canceled) {
			return nil
		}
		return err
	}
}
