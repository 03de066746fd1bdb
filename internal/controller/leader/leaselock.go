package leader

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// guardedLock corrects three behaviours of client-go's elector that let two leaders overlap:
//
//   - The elector reports a missed renew deadline late, after it has tried to release the Lease.
//     guardedLock closes expired on time, counting from before the last renewal was sent.
//   - The elector releases a Lease that it cannot renew, even if workers are still writing.
//   - After a long pause, the elector releases a Lease that another replica now holds.
type guardedLock struct {
	resourcelock.Interface

	renewDeadline time.Duration
	expired       chan struct{} // closed when the renew deadline passes

	mu              sync.Mutex
	expiryTimer     *time.Timer
	holder          string // the Lease's holder as of the last read or write
	isExpired       bool
	releaseDeadline time.Time // zero until allowRelease is called
}

// releaseTimeout limits the release of the Lease at shutdown. With the 25 s drain timeout, it fits
// in the 40 s termination grace period.
const releaseTimeout = 3 * time.Second

func (l *guardedLock) allowRelease() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.releaseDeadline = time.Now().Add(releaseTimeout)
}

var (
	errWorkInFlight = errors.New("cannot release the Lease while reconciles are in flight")
	errNotHolder    = errors.New("cannot release the Lease: another replica holds it")
)

func (l *guardedLock) checkReleaseAllowed() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case l.releaseDeadline.IsZero():
		return errWorkInFlight
	case l.holder != l.Identity():
		return errNotHolder
	default:
		return nil
	}
}

func (l *guardedLock) setHolder(holder string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.holder = holder
}

// requestContext limits a request to half the renew deadline. The elector sends one request at a
// time, so a single lost response would otherwise cost the Lease.
func (l *guardedLock) requestContext(ctx context.Context) (context.Context, context.CancelFunc) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.releaseDeadline.IsZero() {
		return context.WithTimeout(ctx, l.renewDeadline/2)
	}
	return context.WithDeadline(ctx, l.releaseDeadline)
}

// Get implements resourcelock.Interface.
func (l *guardedLock) Get(ctx context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	ctx, cancel := l.requestContext(ctx)
	defer cancel()
	record, raw, err := l.Interface.Get(ctx)
	if err == nil {
		l.setHolder(record.HolderIdentity)
	}
	return record, raw, err //nolint:wrapcheck // The elector inspects the unwrapped error.
}

// Create implements resourcelock.Interface.
func (l *guardedLock) Create(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.writeLease(ctx, record, l.Interface.Create)
}

// Update implements resourcelock.Interface.
func (l *guardedLock) Update(ctx context.Context, record resourcelock.LeaderElectionRecord) error {
	return l.writeLease(ctx, record, l.Interface.Update)
}

func (l *guardedLock) writeLease(ctx context.Context, record resourcelock.LeaderElectionRecord,
	write func(context.Context, resourcelock.LeaderElectionRecord) error) error {
	if record.HolderIdentity != l.Identity() {
		if err := l.checkReleaseAllowed(); err != nil {
			return err
		}
	}
	ctx, cancel := l.requestContext(ctx)
	defer cancel()
	sentAt := time.Now()
	if err := write(ctx, record); err != nil {
		return err //nolint:wrapcheck // The elector inspects the unwrapped error.
	}
	l.setHolder(record.HolderIdentity)
	if record.HolderIdentity == l.Identity() {
		l.resetExpiryTimer(sentAt)
	} else {
		l.stopExpiryTimer()
	}
	return nil
}

func (l *guardedLock) resetExpiryTimer(renewedAt time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	remaining := l.renewDeadline - time.Since(renewedAt)
	if l.expiryTimer == nil {
		l.expiryTimer = time.AfterFunc(remaining, l.markExpired)
		return
	}
	l.expiryTimer.Reset(remaining)
}

func (l *guardedLock) markExpired() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isExpired {
		l.isExpired = true
		close(l.expired)
	}
}

func (l *guardedLock) stopExpiryTimer() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.expiryTimer != nil {
		l.expiryTimer.Stop()
	}
}
