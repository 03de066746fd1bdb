package leader

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"millrace/internal/controller/config"
	"millrace/reconcile"
	"millrace/test/util/configtest"
	"millrace/test/util/require"
)

func TestMain(m *testing.M) {
	// Drop apimachinery's rate-limiting error handler. It stores the real time, so under synctest it would sleep for decades.
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // apimachinery has no setter for this variable
	os.Exit(m.Run())
}

// A lease is a fake server-side Lease with fault switches and a log of events.
type lease struct {
	mu             sync.Mutex
	record         *resourcelock.LeaderElectionRecord
	down           atomic.Bool // every update returns an error
	hang           atomic.Bool // every update hangs
	hangOnce       atomic.Bool // only the next update hangs
	rejectRenewals atomic.Bool // renewals fail, but releasing the Lease succeeds
	events         []string
}

func (l *lease) note(what string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.events) == 0 || l.events[len(l.events)-1] != what {
		l.events = append(l.events, what)
	}
}

// A holder implements resourcelock.Interface on the fake Lease for one replica.
type holder struct {
	*lease
	name string
}

func (h holder) Get(context.Context) (*resourcelock.LeaderElectionRecord, []byte, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.record == nil {
		return nil, nil, apierrors.NewNotFound(schema.GroupResource{Resource: "leases"}, LeaseName)
	}
	record := *h.record
	return &record, []byte(record.HolderIdentity + record.RenewTime.String()), nil
}

func (h holder) Create(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	return h.Update(ctx, r)
}

func (h holder) Update(ctx context.Context, r resourcelock.LeaderElectionRecord) error {
	h.mu.Lock()
	down, hang := h.down.Load() || h.rejectRenewals.Load() && r.HolderIdentity != "", h.hangOnce.Swap(false) || h.hang.Load()
	if !down && !hang {
		h.record = &r
	}
	h.mu.Unlock()
	switch {
	case hang:
		<-ctx.Done()
		return ctx.Err()
	case down:
		return errors.New("the server is unavailable")
	case r.HolderIdentity == "":
		h.note("lease given back by " + h.name)
	default:
		h.note("lease held by " + h.name)
	}
	return nil
}

func (h holder) RecordEvent(string) {}
func (h holder) Identity() string   { return h.name }
func (h holder) Describe() string   { return LeaseName }

func defaultConfig(t *testing.T) config.Config {
	t.Helper()
	cfg, err := configtest.FromFlags(nil)
	require.NoError(t, err)
	return cfg
}

func timingOf(cfg config.Config) Timing {
	return Timing{LeaseDuration: cfg.LeaseDuration, RenewDeadline: cfg.RenewDeadline, RetryPeriod: cfg.RetryPeriod}
}

func TestLeaderReleasesItsLeaseOnlyAfterItsWorkersStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		ctx, stop := context.WithCancel(t.Context())
		work := func(ctx context.Context) error {
			l.note("work begins")
			<-ctx.Done()
			time.Sleep(20500 * time.Millisecond) // Simulate a slow drain that ends between two Lease renewals.
			l.note("work ends")
			return nil
		}
		time.AfterFunc(time.Minute, stop)
		require.NoError(t, Run(ctx, timingOf(defaultConfig(t)), holder{l, "a"}, work, func(error) { t.Error("the lease was lost") }))
		want := []string{"lease held by a", "work begins", "lease held by a", "work ends", "lease given back by a"}
		if !slices.Equal(l.events, want) {
			t.Errorf("%q\nwant %q", l.events, want)
		}
	})
}

// If the API server hangs, client-go's leader elector blocks on releasing the Lease, and so reports the loss of leadership late.
// The workers must still stop at the renew deadline, or two leaders would overlap.
func TestLeaderStopsItsWorkersIfLeaseIsNotRenewedByTheDeadline(t *testing.T) {
	for name, cut := range map[string]func(*lease){
		"server fails": func(l *lease) { l.down.Store(true) },
		"server hangs": func(l *lease) { l.hang.Store(true) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := &lease{}
				cfg := defaultConfig(t)
				var cutAt, lost, ended time.Time
				work := func(ctx context.Context) error {
					time.Sleep(time.Minute)
					cut(l)
					cutAt = time.Now()
					<-ctx.Done()
					ended = time.Now()
					return ctx.Err()
				}
				err := Run(t.Context(), timingOf(cfg), holder{l, "a"}, work, func(error) { lost = time.Now() })
				if !errors.Is(err, errLeaseLost) {
					t.Errorf("lead returned %v", err)
				}
				for what, at := range map[string]time.Time{"told": lost, "stopped": ended} {
					if late := at.Sub(cutAt); late > cfg.RenewDeadline {
						t.Errorf("%s %s after the last renewal could be made; the deadline is %s", what, late, cfg.RenewDeadline)
					}
				}
			})
		})
	}
}

// client-go's elector releases a Lease that it failed to renew. That must not happen while a worker can still write.
func TestLeaderThatFailsToRenewDoesNotReleaseTheLeaseWhileWorkersRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		work := func(ctx context.Context) error {
			l.note("work begins")
			time.Sleep(time.Minute)
			l.rejectRenewals.Store(true)
			<-ctx.Done()
			time.Sleep(20 * time.Second)
			l.note("work ends")
			return ctx.Err()
		}
		if err := Run(t.Context(), timingOf(defaultConfig(t)), holder{l, "a"}, work, func(error) {}); !errors.Is(err, errLeaseLost) {
			t.Errorf("lead returned %v", err)
		}
		want := []string{"lease held by a", "work begins", "lease held by a", "work ends"}
		if !slices.Equal(l.events, want) {
			t.Errorf("%q\nwant %q", l.events, want)
		}
	})
}

// A leader that stalled beyond the lease duration may shut down before noticing that another replica has taken the Lease.
func TestLeaseHeldByAnotherReplicaIsNotReleased(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		ctx, stop := context.WithCancel(t.Context())
		work := func(ctx context.Context) error {
			<-ctx.Done()
			l.mu.Lock()
			defer l.mu.Unlock()
			l.record = &resourcelock.LeaderElectionRecord{HolderIdentity: "b", LeaseDurationSeconds: 15}
			return nil
		}
		time.AfterFunc(time.Minute+500*time.Millisecond, stop) // Stop halfway between two Lease renewals.
		require.NoError(t, Run(ctx, timingOf(defaultConfig(t)), holder{l, "a"}, work, func(error) { t.Error("the Lease loss was detected before shutdown") }))
		if l.record.HolderIdentity != "b" || slices.Contains(l.events, "lease given back by a") {
			t.Errorf("b's Lease is now %q's: %q", l.record.HolderIdentity, l.events)
		}
	})
}

// The elector sends one request at a time, so one hung renewal must time out well before the renew deadline.
func TestLeaseSurvivesOneLostRenewal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		ctx, stop := context.WithCancel(t.Context())
		work := func(ctx context.Context) error {
			time.Sleep(time.Minute)
			l.hangOnce.Store(true)
			time.AfterFunc(time.Minute, stop)
			<-ctx.Done()
			return nil
		}
		require.NoError(t, Run(ctx, timingOf(defaultConfig(t)), holder{l, "a"}, work, func(err error) { t.Error(err) }))
	})
}

func TestUnresponsiveServerDoesNotBlockShutdown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		ctx, stop := context.WithCancel(t.Context())
		var ended time.Time
		work := func(ctx context.Context) error {
			time.Sleep(time.Minute)
			l.hang.Store(true)
			stop()
			ended = time.Now()
			return nil
		}
		require.NoError(t, Run(ctx, timingOf(defaultConfig(t)), holder{l, "a"}, work, func(error) {}))
		if late := time.Since(ended); late > releaseTimeout {
			t.Errorf("gone %s after the work had ended", late)
		}
	})
}

func TestSuccessorWaitsForLeaseExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		cfg := defaultConfig(t)
		crashed, crash := context.WithCancel(t.Context())
		go holder{l, "a"}.crashAfter(crashed, cfg)
		time.Sleep(time.Minute)
		l.note("a is killed")
		crash()
		killed := time.Now()
		ctx, stop := context.WithCancel(t.Context())
		work := func(context.Context) error {
			if waited := time.Since(killed); waited < cfg.LeaseDuration-cfg.RetryPeriod || waited > 20*time.Second {
				t.Errorf("b began %s after the crash; a lease lasts %s", waited, cfg.LeaseDuration)
			}
			stop()
			return nil
		}
		require.NoError(t, Run(ctx, timingOf(cfg), holder{l, "b"}, work, func(error) {}))
	})
}

// crashAfter renews the Lease until ctx is cancelled, and then stops without releasing it.
func (h holder) crashAfter(ctx context.Context, cfg config.Config) {
	for ctx.Err() == nil {
		now := time.Now()
		h.mu.Lock()
		h.record = &resourcelock.LeaderElectionRecord{HolderIdentity: h.name, LeaseDurationSeconds: int(cfg.LeaseDuration.Seconds())}
		h.record.RenewTime.Time = now
		h.mu.Unlock()
		select {
		case <-ctx.Done():
		case <-time.After(cfg.RetryPeriod):
		}
	}
}

func TestStandbyStopsWithoutError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &lease{}
		other, leave := context.WithCancel(t.Context())
		go holder{l, "a"}.crashAfter(other, defaultConfig(t))
		time.Sleep(time.Second)
		ctx, stop := context.WithCancel(t.Context())
		time.AfterFunc(time.Minute, stop)
		work := func(context.Context) error { t.Error("worked without the lease"); return nil }
		if err := Run(ctx, timingOf(defaultConfig(t)), holder{l, "b"}, work, func(error) {}); err != nil {
			t.Error(err)
		}
		leave()
	})
}

func TestLeaseLossCancelsReconciles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		mayWork, lose := context.WithCancelCause(t.Context())
		var term Term
		term.Begin(mayWork)
		fn := term.Guard(func(ctx context.Context, _ types.NamespacedName) (reconcile.Result, error) {
			<-ctx.Done()
			return reconcile.Result{}, context.Cause(ctx)
		})
		time.AfterFunc(time.Second, func() { lose(errLeaseLost) })
		if _, err := fn(t.Context(), types.NamespacedName{}); !errors.Is(err, errLeaseLost) {
			t.Errorf("ended by %v", err)
		}
		term.End()
		if _, err := fn(t.Context(), types.NamespacedName{}); err != nil {
			t.Errorf("a reconcile ran between two terms, and ended by %v", err)
		}
	})
}

func TestShutdownBeforeCacheSyncIsNotAnError(t *testing.T) {
	stopped, stop := context.WithCancel(t.Context())
	waitForCancel := func(ctx context.Context) error { <-ctx.Done(); return context.Cause(ctx) }
	stop()
	if err := UnlessStopped(stopped, waitForCancel)(stopped); err != nil {
		t.Error(err)
	}
	interrupted := errors.New("reconciles in flight were interrupted")
	if err := UnlessStopped(stopped, func(context.Context) error { return interrupted })(stopped); !errors.Is(err, interrupted) {
		t.Errorf("the drain timeout error was replaced by %v", err)
	}
}
