package fifo_test

import (
	"testing"

	"millrace/fifo"
)

// Guarantee 2: an object that is already cached at the same resourceVersion is not queued or copied.
func TestUnchangedRelistQueuesNoDeltas(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"))
	r.do("begin =a/u1@1 =b/u2@2 commit@9")
	r.expect("Bookmark →9")
}

// Guarantee 1: the FIFO pops entries in arrival order.
// Corresponds to client-go's TestDeltaFIFO_ReplaceMakesDeletions.
func TestRelistDetectsAddsUpdatesAndDeletions(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"), obj(t, "d", "u4", "2"), obj(t, "c", "u3", "2"))
	r.do("begin =new/u9@8 =b/u2@7 =a/u1@1 commit@9")
	r.expect("new Added u9@8 →1", "b Updated u2@7 →1", "c Deleted u3 unseen →1", "d Deleted u4 unseen →9")
}

// Corresponds to client-go's TestDeltaFIFOW_ReplaceMakesDeletionsForObjectsOnlyInQueue.
func TestRelistDetectsDeletionOfObjectQueuedButNotYetStored(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1 ~a/u1@2 begin commit@3")
	r.expect("a Deleted u1@2+2 unseen →3")
}

// Corresponds to client-go's TestDeltaFIFO_replaceWithDeleteDeltaIn.
func TestRelistDoesNotRepeatQueuedDeletion(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"))
	r.do("-a/u1@2 begin commit@3")
	r.expect("a Deleted u1@2 →3")
}

// Guarantee 3: a changed UID is reported as a delete and an add, never as an update.
func TestRecreatedObjectIsDeletedThenAdded(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"))
	r.do("begin =a/u2@5 commit@6")
	r.expect("a Deleted u1 unseen Added u2@5 →6")
}

// Guarantee 4: only a complete list causes missing objects to be deleted.
func TestAbortedListDeletesNothing(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"))
	r.do("begin =a/u1@7 abort")
	r.expect("a Updated u1@7 →1")
	r.do("~a/u1@8") // the watch resumes
	r.expect("a Updated u1@8 →8")
	r.do("begin =b/u2@2 commit@9")
	r.expect("a Deleted u1 unseen →9")
}

// Guarantee 11: a relist does not delete a cached object whose list item cannot be parsed.
func TestRelistKeepsUnparsableObject(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"), obj(t, "c", "u3", "1"))
	r.do("~b/u2@2 +w/u4@3") // queue deltas for two objects before the relist starts
	r.do("begin ?a ?b ?w ?unheard-of commit@9")
	r.expect("b Updated u2@2 →2", "w Added u4@3 →3", "c Deleted u3 unseen →9")
	// "?a" reports object a as unparsable. That prevents the deletion of a only in the current list, not in later lists.
	r.do("begin ?a abort ?a begin =b/u2@2 ?w commit@10")
	r.expect("a Deleted u1 unseen →10")
	// A DELETED event during a streaming list removes object b, even though the list reported b as unparsable ("?b").
	r.do("begin ?b -b/u2@11 ?w commit@12")
	r.expect("b Deleted u2@11 →12")
}

// Guarantee 11: a relist does not delete a cached object whose list item cannot be parsed.
func TestRelistKeepsAnObjectBeingProcessedIfItsListItemIsUnparsable(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1")
	err := r.Pop(t.Context(), func(e fifo.Entry) error {
		r.do("begin ?a commit@2")
		return r.store.take(e)
	})
	if err != nil {
		t.Fatal(err)
	}
	r.expect("Bookmark →2")
}

// Guarantee 11: an item without a readable name may be any of the objects that the list seems to lack.
func TestRelistWithUnnamedItemDeletesNoUnlistedObject(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"), obj(t, "c", "u3", "1"), obj(t, "d", "u4", "1"))
	r.do("begin =a/u1@2 ? -d/u4@8 commit@9")
	r.expect("a Updated u1@2 →1", "d Deleted u4@8 →9")
	r.do("? begin =a/u1@2 =b/u2@1 commit@10")
	r.expect("c Deleted u3 unseen →10")
}

// A streaming list can deliver live watch events before its final bookmark.
func TestWatchEventsDuringStreamingListAreMergedIntoTheList(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2"))
	r.do("begin =a/u1@1 =b/u2@2 +c/u3@5 -a/u1@6 ~b/u2@7 commit@7")
	r.expect("c Added u3@5 →1", "a Deleted u1@6 →1", "b Updated u2@7 →7")
	r.do("begin +a/u4@8 =b/u2@7 =c/u3@5 -b/u2@9 commit@9")
	r.expect("a Added u4@8 →7", "b Deleted u2@9 →9")
}

// Guarantee 7: the FIFO is synced only after the initial list is processed.
func TestQueueIsSyncedOnlyAfterInitialListIsProcessed(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	step := func(do string, want bool) {
		t.Helper()
		r.do(do)
		if r.synced() != want {
			t.Errorf("after %s: synced %v", do, r.synced())
		}
	}
	step("begin =a/u1@1 =b/u2@2", false)
	r.expect("a Added u1@1 initial →", "b Added u2@2 initial →")
	step("=c/u3@3", false)
	step("commit@4", false)
	step("+d/u4@5", false) // arrives after the list, so Synced does not wait for it
	popOne(r)
	step("", true)
	r.expect("d Added u4@5 →5")
}

func popOne(r *fixture) {
	r.t.Helper()
	if err := r.Pop(r.t.Context(), r.store.take); err != nil {
		r.t.Fatal(err)
	}
}

// Guarantee 7: the FIFO is synced only after the initial list is processed.
func TestEmptyInitialListCountsAsSyncedOnlyAfterItsBookmarkIsProcessed(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("begin commit@4")
	if r.synced() {
		t.Error("synced before the consumer processed the bookmark")
	}
	r.expect("Bookmark →4")
	if !r.synced() {
		t.Error("not synced")
	}
}

// Guarantee 7: the FIFO is synced only after the initial list is processed.
func TestWatchEventsAndAbortedListDoNotMarkQueueAsSynced(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1 begin =b/u2@2 abort bookmark@3")
	r.pop()
	if r.synced() {
		t.Error("synced without a list")
	}
	r.do("begin =a/u1@1 =b/u2@2 =c/u3@5 commit@6")
	r.expect("c Added u3@5 initial →6")
	if !r.synced() {
		t.Error("not synced")
	}
}

// Guarantee 7: the FIFO is synced only after the initial list is processed.
// Corresponds to client-go's TestDeltaFIFO_HasSyncedCorrectOnDeletion.
func TestQueueBecomesSyncedEvenIfInitialObjectsAreDeletedBeforePop(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("begin =a/u1@1 =b/u2@1 commit@2 begin commit@3")
	r.expect("a Deleted u1@1+1 unseen →", "b Deleted u2@1+1 unseen →3")
	if !r.synced() {
		t.Error("not synced")
	}
}

func TestOnlyDeltasOfFirstListAreMarkedInitial(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("begin =a/u1@1 commit@1")
	r.pop()
	r.do("begin =a/u1@2 =b/u2@2 commit@3")
	r.expect("a Updated u1@2 →1", "b Added u2@2 →3")
}

// Guarantee 9: a resync queues a Sync delta for each cached object that has no queued delta.
// Corresponds to client-go's DeltaFIFO resync tests.
func TestResyncQueuesSyncForKeysWithoutDeltas(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "c", "u3", "1"), obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"), obj(t, "d", "u4", "1"))
	r.do("~b/u2@2 -d/u4@3 +new/u5@4 resync resync")
	r.expect("b Updated u2@2 →2", "d Deleted u4@3 →3", "new Added u5@4 →4", "a Sync u1 →4", "c Sync u3 →4")
}

func TestObjectChangeReplacesQueuedResyncDelta(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"), obj(t, "c", "u3", "1"), obj(t, "d", "u4", "1"))
	r.do("resync ~a/u1@2 -b/u2@3 +c/u9@4")
	r.expect("a Updated u1@2 →1", "b Deleted u2@3 →1", "c Deleted u3 unseen Added u9@4 →1", "d Sync u4 →4")
}

func TestResyncSkipsEntryBeingProcessed(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"))
	r.do("~a/u1@2")
	err := r.Pop(t.Context(), func(e fifo.Entry) error {
		r.do("resync")
		return r.store.take(e)
	})
	if err != nil {
		t.Fatal(err)
	}
	r.expect("b Sync u2 →2")
}
