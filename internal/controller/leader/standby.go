package leader

import (
	"context"
	"errors"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	"k8s.io/klog/v2"
)

// watchPeriod is how often a standby replaces its watch of the Lease, which may have failed or gone silent.
const watchPeriod = 30 * time.Second

var errLeaseReleased = errors.New("the Lease was released")

// runElector runs elector until it exits. The elector of a standby sleeps for up to 2.2 retry periods between its reads of the
// Lease, and cannot be woken. So runElector restarts it when awaitRelease returns true.
//
// A restart may interrupt an elector that has just acquired the Lease. That is safe: guardedLock refuses to release the Lease
// and keeps the renew deadline, and the restarted elector finds that it is the holder.
func runElector(ctx context.Context, elector *leaderelection.LeaderElector, awaitRelease func() bool) {
	var watcher sync.WaitGroup
	defer watcher.Wait()
	for {
		attempt, stop := context.WithCancelCause(ctx)
		watcher.Go(func() {
			if awaitRelease() {
				stop(errLeaseReleased)
			}
		})
		elector.Run(attempt)
		stop(nil)
		if !errors.Is(context.Cause(attempt), errLeaseReleased) {
			return
		}
	}
}

// awaitRelease returns true when another replica releases the Lease, and false when ctx is cancelled.
// It first waits for delay, so that a replica that is elected at once opens no watch.
func awaitRelease(ctx context.Context, lock resourcelock.Interface, delay time.Duration) bool {
	lease, ok := lock.(*resourcelock.LeaseLock)
	if !ok {
		return false // a shard's lock stands for any of several Leases, which are only polled
	}
	for next := time.After(delay); ; {
		select {
		case <-ctx.Done():
			return false
		case <-next:
		}
		next = time.After(watchPeriod)
		if watchForRelease(ctx, lease) {
			return true
		}
	}
}

// watchForRelease returns true when it sees the Lease change from held to free, and false if the watch ends first.
// A failed watch only delays a takeover, because the elector also polls.
func watchForRelease(ctx context.Context, lock *resourcelock.LeaseLock) bool {
	ctx, cancel := context.WithTimeout(ctx, watchPeriod)
	defer cancel()
	w, err := lock.Client.Leases(lock.LeaseMeta.Namespace).Watch(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + lock.LeaseMeta.Name})
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot watch the Lease, so a takeover waits for the next poll", "err", err)
		return false
	}
	defer w.Stop()
	wasHeld := false
	for event := range w.ResultChan() {
		lease, ok := event.Object.(*coordinationv1.Lease)
		if !ok {
			return false
		}
		held := resourcelock.LeaseSpecToLeaderElectionRecord(&lease.Spec).HolderIdentity != ""
		if wasHeld && !held {
			return true
		}
		wasHeld = held
	}
	return false
}
