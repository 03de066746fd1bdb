package indexer_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"millrace/fifo"
	"millrace/indexer"
)

func at(x *indexer.Indexer, version string) {
	x.Apply(fifo.Entry{Deltas: []fifo.Delta{{Type: fifo.Bookmark}}, ResourceVersion: version})
}

func TestWaitForReturnsImmediatelyIfVersionIsReached(t *testing.T) {
	x := indexer.New("pods")
	at(x, "10")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, version := range []string{"9", "10"} {
		if err := x.WaitFor(ctx, version); err != nil {
			t.Errorf("WaitFor(%s) at version 10 returned %v, want nil", version, err)
		}
	}
	if err := x.WaitFor(ctx, "11"); !errors.Is(err, context.Canceled) {
		t.Errorf("WaitFor(11) at version 10 returned %v, want context.Canceled", err)
	}
}

// Guarantee 8: once WaitFor succeeds, the cache contains every change up to the requested resourceVersion.
func TestWaitForReturnsWhenVersionIsReached(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("pods")
		done := make(chan string, 3)
		for _, version := range []string{"9", "10", "100"} {
			go func() {
				if err := x.WaitFor(t.Context(), version); err == nil {
					done <- version
				}
			}()
		}
		expect := func(want ...string) {
			t.Helper()
			synctest.Wait()
			var got []string
			for len(done) > 0 {
				got = append(got, <-done)
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				t.Errorf("at version %q, WaitFor returned for %q, want %q", x.ResourceVersion(), got, want)
			}
		}
		expect() // no WaitFor call may return while the cache has no resourceVersion
		at(x, "8")
		expect()
		x.Apply(entry("a", "", added(obj(t, "a", "u1", "12")))) // an object's own version does not advance the cache's version
		expect()
		x.Apply(entry("a", "10", updated(obj(t, "a", "u1", "13"))))
		expect("10", "9")
		at(x, "99")
		expect()
		at(x, "1000")
		expect("100")
	})
}

func TestWaitForIsBoundedByItsContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("pods")
		at(x, "10")
		slow := errors.New("the cache is slow")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, slow)
		defer cancel()
		begin := time.Now()
		err := x.WaitFor(ctx, "11") // the cache never reaches 11
		if !errors.Is(err, slow) || time.Since(begin) != time.Minute {
			t.Errorf("WaitFor returned %v after %v, want the context's cause after 1m", err, time.Since(begin))
		}
		if want := `wait for pods at resourceVersion 11, now at "10": the cache is slow`; err.Error() != want {
			t.Errorf("%q, want %q", err, want)
		}
	})
}

func TestWaitForRejectsResourceVersionThatIsNotAPositiveInteger(t *testing.T) {
	for _, version := range []string{"", "0", "abc", "-1"} {
		if err := indexer.New("pods").WaitFor(t.Context(), version); err == nil {
			t.Errorf("WaitFor(%q) returned nil, want an error", version)
		}
	}
}

// An aggregated API may return non-numeric resourceVersions. Waiters must then fail instead of blocking forever.
func TestWaitingForTheCacheFailsIfANonNumericResourceVersionArrives(t *testing.T) {
	for _, before := range []string{"", "10"} {
		synctest.Test(t, func(t *testing.T) {
			x := indexer.New("pods")
			at(x, before)
			result := make(chan error, 1)
			go func() { result <- x.WaitFor(t.Context(), "11") }()
			synctest.Wait()
			at(x, "abc")
			synctest.Wait()
			select {
			case err := <-result:
				if err == nil {
					t.Error("WaitFor succeeded, want an error")
				}
			default:
				t.Fatalf("WaitFor is still blocked at %q", x.ResourceVersion())
			}
			if err := x.WaitFor(t.Context(), "11"); err == nil || x.Waiters() != 0 {
				t.Errorf("WaitFor returned %v and left %d waiters, want an error and 0", err, x.Waiters())
			}
		})
	}
}

// An etcd restore makes the resourceVersion go backward. Callers that wait for a later version must fail at once, because reaching it could take days.
func TestWaitersFailWhenResourceVersionGoesBackward(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("pods")
		at(x, "10")
		result := make(chan error)
		go func() { result <- x.WaitFor(t.Context(), "11") }()
		synctest.Wait()
		at(x, "7") // simulates a restore from backup
		err := <-result
		var rewound *indexer.RewoundError
		if !errors.As(err, &rewound) || rewound.Before != "10" || rewound.After != "7" {
			t.Fatalf("WaitFor = %v, want a RewoundError from 10 to 7", err)
		}
		if want := "wait for pods at resourceVersion 11: the API server's resourceVersion for pods went backward from 10 to 7"; err.Error() != want {
			t.Errorf("%q, want %q", err, want)
		}
		if got := x.Rewinds(); got != 1 {
			t.Errorf("Rewinds = %d, want 1", got)
		}
		go func() { result <- x.WaitFor(t.Context(), "8") }()
		synctest.Wait()
		at(x, "8") // waits that start after the restore work normally
		if err := <-result; err != nil || x.Rewinds() != 1 {
			t.Errorf("WaitFor = %v, Rewinds = %d; want nil and 1", err, x.Rewinds())
		}
	})
}

func TestCacheReportsLastAppliedResourceVersionEvenIfItIsLower(t *testing.T) {
	x := indexer.New("pods")
	at(x, "10")
	at(x, "7")
	if got := x.ResourceVersion(); got != "7" {
		t.Errorf("after versions 10 and 7, ResourceVersion = %s, want 7", got)
	}
}

// Guarantee 8: once WaitFor succeeds, the cache contains every change up to the requested resourceVersion.
func TestCanceledWaiterIsRemoved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		x := indexer.New("pods")
		at(x, "10")
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error, 30)
		for i := range 20 {
			go func() { ended <- x.WaitFor(ctx, fmt.Sprint(11+i%7)) }()
		}
		for range 10 {
			go func() { ended <- x.WaitFor(t.Context(), "14") }()
		}
		synctest.Wait()
		if got := x.Waiters(); got != 30 {
			t.Errorf("%d waiters, want 30", got)
		}
		at(x, "13") // unblocks the WaitFor calls for resourceVersions 11, 12 and 13
		synctest.Wait()
		if got := x.Waiters(); got != 21 {
			t.Errorf("%d waiters at version 13, want 21", got)
		}
		stop()
		synctest.Wait()
		if got := x.Waiters(); got != 10 {
			t.Errorf("%d waiters after the cancellation, want 10", got)
		}
		at(x, "14")
		synctest.Wait()
		failed := 0
		for range 30 {
			if err := <-ended; err != nil {
				failed++
			}
		}
		if failed != 11 || x.Waiters() != 0 {
			t.Errorf("%d calls failed and %d still wait, want 11 and 0", failed, x.Waiters())
		}
	})
}
