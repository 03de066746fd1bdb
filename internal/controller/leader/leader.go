// Package leader runs work only while this replica holds a Lease. It adds two
// guarantees to client-go's elector: work stops at the renew deadline, and the
// Lease is released only after work has returned. A standby also watches the
// Lease, so that it takes over as soon as the Lease is released.
package leader

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"
)

// LeaseName names the leader Lease and labels the leader_election_master_status metric.
const LeaseName = "millrace-controller"

// Timing holds the durations of an election, which have the meanings of client-go's LeaderElectionConfig.
type Timing struct{ LeaseDuration, RenewDeadline, RetryPeriod time.Duration }

var errLeaseLost = errors.New("the Lease was lost to another replica or could not be renewed")

// Repeat calls elect, which must call [Run] with onLost, again each time that the Lease is lost. held is cancelled only by onLost.
func Repeat(ctx context.Context, elect func(held context.Context, onLost context.CancelCauseFunc) error) error {
	for {
		held, onLost := context.WithCancelCause(context.WithoutCancel(ctx))
		err := elect(held, onLost)
		onLost(nil)
		if ctx.Err() != nil || !errors.Is(err, errLeaseLost) {
			return err
		}
		klog.FromContext(ctx).Error(err, "Stopped reconciling until this replica acquires a Lease again")
	}
}

// Run acquires the Lease, calls work once and returns its error. It releases the Lease only after
// work returns. If the Lease is lost, a successor may already be running: Run calls onLost, cancels
// work and returns an error.
func Run(ctx context.Context, cfg Timing, lock resourcelock.Interface, work func(context.Context) error, onLost context.CancelCauseFunc) error {
	// The elector ignores ctx's cancellation, so that it renews the Lease until work has returned.
	electionCtx, resign := context.WithCancel(context.WithoutCancel(ctx))
	defer resign()
	standby, elected := context.WithCancel(electionCtx)
	defer elected()
	guarded := &guardedLock{Interface: lock, renewDeadline: cfg.RenewDeadline, expired: make(chan struct{})}
	defer guarded.stopExpiryTimer()
	elector, err := leaderelection.NewLeaderElector(leaderelection.LeaderElectionConfig{
		Name:            lock.Describe(),
		Lock:            guarded,
		LeaseDuration:   cfg.LeaseDuration,
		RenewDeadline:   cfg.RenewDeadline,
		RetryPeriod:     cfg.RetryPeriod,
		ReleaseOnCancel: true,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) { elected() },
			OnStoppedLeading: func() {}, // client-go requires this callback; electorDone is used instead
			OnNewLeader: func(holder string) {
				if holder != lock.Identity() {
					klog.FromContext(ctx).Info("another replica holds the Lease", "lease", lock.Describe(), "holder", holder)
				}
			},
		},
	})
	if err != nil {
		return fmt.Errorf("leader election: %w", err)
	}
	electorDone := make(chan struct{})
	go func() {
		defer close(electorDone)
		runElector(electionCtx, elector, func() bool { return awaitRelease(standby, lock, cfg.RetryPeriod) })
	}()
	defer func() {
		guarded.allowRelease()
		resign()
		<-electorDone
	}()

	select {
	case <-standby.Done():
	case <-ctx.Done():
		return nil
	}
	workCtx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	unwatch := watchForLeaseLoss(electorDone, guarded.expired, func(err error) { onLost(err); stop(err) })
	defer unwatch()
	if err = work(workCtx); errors.Is(context.Cause(workCtx), errLeaseLost) {
		return errLeaseLost
	}
	return err
}

// watchForLeaseLoss calls stop if the elector exits or the Lease expires. It returns a func that
// ends the watch.
func watchForLeaseLoss(electorDone, expired <-chan struct{}, stop func(error)) func() {
	quit, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		select {
		case <-electorDone:
			stop(errLeaseLost)
		case <-expired:
			stop(errLeaseLost)
		case <-quit:
		}
	}()
	return func() { close(quit); <-done }
}

// NewLock returns this replica's lock on a Lease. podName may be empty.
func NewLock(lease types.NamespacedName, podName string, leases coordination.LeasesGetter) (resourcelock.Interface, error) {
	name, err := holderIdentity(podName)
	if err != nil {
		return nil, err
	}
	return &resourcelock.LeaseLock{
		LeaseMeta:  metav1.ObjectMeta{Namespace: lease.Namespace, Name: lease.Name},
		Client:     leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: name},
	}, nil
}

// holderIdentity returns the pod name, or a unique name outside a pod. A restarted container can
// thus reuse its Lease at once. That is safe because the kubelet stops the old container first.
func holderIdentity(podName string) (string, error) {
	if podName != "" {
		return podName, nil
	}
	host, err := os.Hostname()
	if err != nil {
		return "", fmt.Errorf("get the hostname for leader election: %w", err)
	}
	return host + "_" + string(uuid.NewUUID()), nil
}

// AfterShards wraps work so that it starts only when no sharded replica owns any namespaces. awaitUnclaimed blocks until then.
func AfterShards(awaitUnclaimed, work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		if err := awaitUnclaimed(ctx); err != nil {
			return fmt.Errorf("waiting for sharded replicas to stop: %w", err)
		}
		return work(ctx)
	}
}

// UnlessStopped wraps work so that context.Canceled is not an error during a shutdown.
func UnlessStopped(shutdown context.Context, work func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		err := work(ctx)
		if shutdown.Err() != nil && errors.Is(err, context.Canceled) {
			return nil
		}
		return err
	}
}
