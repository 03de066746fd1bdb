package fifo_test

import (
	"testing"

	"millrace/fifo"
)

// Guarantee 12: refetching one object does not change the resourceVersion that the FIFO reports to its consumer.
// The object's own resourceVersion may be older than the one that the watch has reached.
func TestRefetchingOneObjectDoesNotAdvanceQueueResourceVersion(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"))
	r.do("bookmark@20")
	r.expect("Bookmark →20")
	if err := r.Found(obj(t, "a", "u1", "5")); err != nil {
		t.Fatal(err)
	}
	r.expect("a Updated u1@5 →20")
	if err := r.Found(obj(t, "a", "u1", "5")); err != nil { // this version is already cached
		t.Fatal(err)
	}
	r.expect()
	r.Gone(key("b"))
	r.Gone(key("unheard-of"))
	r.expect("b Deleted u2 unseen →20")
}

// When the reflector fetches a single object again, the FIFO merges the result with that object's
// queued deltas, as it would a watch event. A closed FIFO drops the result.
func TestRefetchedObjectIsMergedWithQueuedDeltasOfSameKey(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "1"))
	r.do("~a/u1@2 +b/u3@3")
	if err := r.Found(obj(t, "a", "u9", "4")); err != nil { // recreated with a new UID
		t.Fatal(err)
	}
	r.Gone(key("b"))
	r.expect("a Deleted u1@2+1 unseen Added u9@4 →2", "b Deleted u3@3+1 unseen →3")
	r.Close()
	r.Gone(key("a"))
	if err := r.Found(obj(t, "c", "u4", "5")); err == nil {
		t.Error("a closed FIFO took an object")
	}
	r.expect()
}
