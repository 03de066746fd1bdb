package reconcile_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"millrace/reconcile"
)

// A reconcile that returns when its context expires is only slow, and must not be reported as stuck.
func TestWorkerThatIgnoresContextTimeoutIsReportedAsStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		unblock := make(chan struct{})
		r := start(t, func(ctx context.Context, k key) (reconcile.Result, error) {
			if k == keyA {
				<-ctx.Done()
				return reconcile.Result{}, ctx.Err()
			}
			<-unblock
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{Workers: 2})
		r.q.Add(keyA, because("create"))
		for range 60 {
			time.Sleep(time.Minute)
			if err := r.pool.Stuck(); err != nil {
				t.Fatal(err)
			}
		}
		r.q.Add(keyB, because("create"))
		time.Sleep(4 * time.Minute)
		if err := r.pool.Stuck(); err != nil {
			t.Errorf("after four minutes: %v", err)
		}
		time.Sleep(time.Minute)
		if err := r.pool.Stuck(); err == nil {
			t.Error("Stuck = nil after five minutes, want an error")
		}
		close(unblock)
		synctest.Wait()
		if err := r.pool.Stuck(); err != nil {
			t.Errorf("after the reconcile returned: %v", err)
		}
		r.end() //nolint:errcheck // Run reports an error because it interrupts keyA's reconcile.
	})
}
