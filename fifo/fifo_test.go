package fifo_test

import (
	"context"
	"errors"
	"testing"

	"millrace/fifo"
)

// Guarantee 1: the FIFO pops entries in arrival order.
// Corresponds to client-go's TestDeltaFIFO_detectLineJumpers.
func TestUpdatedObjectKeepsItsQueuePosition(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1 +b/u2@2 ~a/u1@3 +c/u3@4 ~b/u2@5")
	r.expect("a Added u1@1 Updated u1@3 →1", "b Added u2@2 Updated u2@5 →3", "c Added u3@4 →5")
	r.do("~c/u3@6 ~a/u1@7")
	r.expect("c Updated u3@6 →6", "a Updated u1@7 →7")
}

// Guarantee 5: a popped object reaches the store only after the consumer processes it. Until then, the FIFO itself must remember the object.
func TestRelistDetectsDeletionOfObjectPoppedButNotYetStored(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1")
	err := r.Pop(context.Background(), func(e fifo.Entry) error {
		// The object is not in the store yet. The FIFO must still ignore the duplicate add, and detect that the
		// relist lacks the object.
		r.do("+a/u1@1 ~a/u1@2 begin commit@3")
		return r.store.take(e)
	})
	if err != nil {
		t.Fatal(err)
	}
	r.expect("a Deleted u1@2+1 unseen →3")
}

// Guarantee 5: once a deletion is popped, the FIFO treats the object as deleted, even if the consumer has not removed it from the store yet.
func TestObjectCountsAsDeletedWhileItsDeletionIsBeingProcessed(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"))
	r.do("-a/u1@2")
	err := r.Pop(context.Background(), func(e fifo.Entry) error {
		// The store still holds the object, but its deletion is being processed. The FIFO must treat the add as a new
		// object, and the relist must not queue a second deletion.
		r.do("+a/u1@3 -a/u1@4 begin commit@5 resync")
		return r.store.take(e)
	})
	if err != nil {
		t.Fatal(err)
	}
	r.expect("a Deleted u1@4+1 →5")
}

func TestPopReturnsConsumerErrorWithoutRequeuing(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("begin =a/u1@1 =b/u2@1 commit@2")
	for range 2 {
		if err := r.Pop(context.Background(), func(fifo.Entry) error { return errProcess }); !errors.Is(err, errProcess) {
			t.Errorf("Pop returned %v, want the callback's error", err)
		}
	}
	if !r.Idle() || !r.synced() {
		t.Errorf("idle %v, synced %v", r.Idle(), r.synced())
	}
}

// Guarantee 7: the FIFO is synced only after the initial list is processed.
// A panic while processing an item of the initial list must not leave the FIFO unsynced forever.
func TestConsumerPanicPropagatesAndEntryCountsAsProcessed(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("begin =a/u1@1 commit@2")
	func() {
		defer func() {
			if recover() != "boom" {
				t.Error("no panic")
			}
		}()
		_ = r.Pop(context.Background(), func(fifo.Entry) error { panic("boom") })
	}()
	if !r.synced() || r.Len() != 0 {
		t.Errorf("synced %v with %d queued, want true and 0", r.synced(), r.Len())
	}
	r.do("+b/u2@3")
	r.expect("b Added u2@3 →3")
}

func TestConcurrentPopPanics(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1 +b/u2@2")
	defer func() {
		if recover() == nil {
			t.Error("no panic")
		}
	}()
	_ = r.Pop(context.Background(), func(fifo.Entry) error {
		return r.Pop(context.Background(), func(fifo.Entry) error { return nil })
	})
}

func TestLenCountsQueuedKeys(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("bookmark@1 +a/u1@2 ~a/u1@3 +b/u2@4")
	if r.Len() != 2 {
		t.Errorf("Len = %d, want 2", r.Len())
	}
	r.pop()
	if r.Len() != 0 {
		t.Errorf("Len = %d, want 0", r.Len())
	}
}

func TestDoneHookIsCalledAfterEachProcessedEntry(t *testing.T) {
	var done []string
	var r *fixture
	r = newFixture(t, fifo.Config{Trace: fifo.Trace{Done: func(e fifo.Entry) {
		if e.Deltas[0].Received.IsZero() {
			t.Error("Received is not set")
		}
		done = append(done, show(e))
		r.Len() // would deadlock if the hook ran with the lock held
	}}})
	r.do("+a/u1@1 bookmark@2")
	r.pop()
	if len(done) != 1 || done[0] != "a Added u1@1 →2" {
		t.Errorf("Pop processed %q, want only a Added u1@1 →2", done)
	}
}
