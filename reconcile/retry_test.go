package reconcile_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/reconcile"
	"millrace/workqueue"
)

// An outage simulates an API server that fails every request with err, or succeeds if err is nil.
type outage struct {
	mu     sync.Mutex
	err    error
	begun  time.Time
	asked  []time.Duration // time of each request since the last setError
	served map[key]bool
}

func (o *outage) setError(err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.err, o.begun, o.asked, o.served = err, time.Now(), nil, map[key]bool{}
}

func (o *outage) reconcile(_ context.Context, k key) (reconcile.Result, error) {
	time.Sleep(5 * time.Millisecond)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.asked = append(o.asked, time.Since(o.begun))
	o.served[k] = o.err == nil
	return reconcile.Result{}, o.err
}

func (o *outage) state() (asked []time.Duration, served int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, ok := range o.served {
		if ok {
			served++
		}
	}
	return slices.Clone(o.asked), served
}

// most returns the largest number of timestamps that fall within any one window.
func most(times []time.Duration, window time.Duration) int {
	most, first := 0, 0
	for i, t := range times {
		for t-times[first] >= window {
			first++
		}
		most = max(most, i-first+1)
	}
	return most
}

// Guarantee 7: backoffs end early after an outage.
// 500 keys fail for ten minutes, with backoffs of up to 30 s. After the server recovers, the first successful
// reconcile ends the backoff of the other keys.
func TestBackoffsEndEarlyAfterOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const keys = 500
		server := &outage{}
		server.setError(apierrors.NewServiceUnavailable("etcd has no leader"))
		r := startWith(t, workqueue.DefaultLimiter(), server.reconcile, reconcile.PoolConfig{Workers: 8})
		for i := range keys {
			r.q.Add(key{Namespace: "ci", Name: fmt.Sprint(i)}, because("create"))
		}
		time.Sleep(10 * time.Minute)
		if asked, _ := server.state(); len(asked) > keys*25 {
			t.Errorf("%d keys made %d requests in ten minutes, want at most 25 each", keys, len(asked))
		}
		server.setError(nil)
		time.Sleep(2500 * time.Millisecond)
		asked, served := server.state()
		if served != keys {
			t.Errorf("only %d of %d keys succeeded within 2.5 s of recovery", served, keys)
		}
		// The limit on requests per second is the sum of: 250 keys whose backoff ends early (one every 4 ms), 10 rate-limited
		// retries, the rate limiter's burst of 100, and one reconcile for each of the 8 workers.
		if got := most(asked, time.Second); got > 250+10+100+8 || len(asked) > keys+8 {
			t.Errorf("%d reconciles within a second, %d in all", got, len(asked))
		}
		if s := r.q.Stats(); s.Troubled != 0 || s.Releases < keys/2 {
			t.Errorf("%d keys left backoff early, %d are still backing off", s.Releases, s.Troubled)
		}
		r.stopCleanly()
	})
}

// enqueueRepeatedly enqueues k at a fixed interval for the given duration.
func (r *fixture) enqueueRepeatedly(k key, each, during time.Duration) {
	for range during / each {
		r.q.Add(k, because("update"))
		time.Sleep(each)
	}
	synctest.Wait()
}

// Guarantee 7: backoffs end early after an outage.
// A Retry-After delay is never shortened, even if other keys succeed.
func TestRetryAfterHeaderIsRespectedEvenIfOtherReconcilesSucceed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var runs []time.Duration
		begun := time.Now()
		fn := func(_ context.Context, k key) (reconcile.Result, error) {
			if k == keyB {
				return reconcile.Result{}, nil
			}
			runs = append(runs, time.Since(begun))
			if len(runs) < 6 {
				return reconcile.Result{}, apierrors.NewTooManyRequests("later", 7)
			}
			return reconcile.Result{}, nil
		}
		r := start(t, fn, reconcile.PoolConfig{})
		r.q.Add(keyA, because("create"))
		r.enqueueRepeatedly(keyB, 100*time.Millisecond, 10*time.Minute)
		synctest.Wait()
		if len(runs) != 6 {
			t.Errorf("got %d reconciles, want 6: %v", len(runs), runs)
		}
		for i := range runs[1:] {
			if got := runs[i+1] - runs[i]; got < 7*time.Second {
				t.Errorf("run %d came %v after the one before", i+2, got)
			}
		}
		r.stopCleanly()
	})
}

// Guarantee 7: backoffs end early after an outage.
// One key always gets server errors while other keys succeed. Those successes may trigger an early retry of the failing key,
// but a full backoff must follow each early retry.
func TestPersistentServerErrorDoesNotHotLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs, others := 0, 0
		fn := func(_ context.Context, k key) (reconcile.Result, error) {
			if k == keyA {
				runs++
				return reconcile.Result{}, apierrors.NewInternalError(errors.New("failed calling webhook"))
			}
			others++
			return reconcile.Result{}, nil
		}
		r := start(t, fn, reconcile.PoolConfig{})
		r.q.Add(keyA, because("create"))
		r.enqueueRepeatedly(keyB, 100*time.Millisecond, 10*time.Minute)
		synctest.Wait()
		// With backoff alone the key would be reconciled 24 times: after 1, 2, 4, 8 and 16 s, then every 30 s.
		if runs > 48 || others < 5_000 {
			t.Errorf("the failing key ran %d times and the other %d times, want at most 48 and at least 5000", runs, others)
		}
		r.stopCleanly()
	})
}

// A 4xx response shows that the API server has recovered. A 503 or a local error does not.
func TestBackoffAfter503EndsEarlyWhenAnotherReconcileSucceedsOrGets4xx(t *testing.T) {
	for _, c := range []struct {
		err      error
		released bool
	}{
		{nil, true},
		{apierrors.NewNotFound(podA, "a"), true},
		{reconcile.Terminal(apierrors.NewBadRequest("no")), true},
		{apierrors.NewConflict(podA, "a", errors.New("changed")), true},
		{errors.New("no such parameter"), false},
		{apierrors.NewServiceUnavailable("still"), false},
	} {
		synctest.Test(t, func(t *testing.T) {
			runs := 0
			fn := func(_ context.Context, k key) (reconcile.Result, error) {
				if k == keyB {
					return reconcile.Result{}, c.err
				}
				if runs++; runs == 1 {
					return reconcile.Result{}, apierrors.NewServiceUnavailable("etcd has no leader")
				}
				return reconcile.Result{}, nil
			}
			r := start(t, fn, reconcile.PoolConfig{})
			r.q.Add(keyA, because("create"))
			synctest.Wait()
			r.q.Add(keyB, because("create"))
			time.Sleep(100 * time.Millisecond) // less than the one-second backoff
			synctest.Wait()
			if got := runs == 2; got != c.released {
				t.Errorf("after %v the other key was released: %v", c.err, got)
			}
			r.stopCleanly()
		})
	}
}
