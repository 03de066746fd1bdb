package fifo_test

import (
	"strconv"
	"testing"

	"millrace/fifo"
)

func TestPendingDeltasOfOneKeyAreMerged(t *testing.T) {
	tests := []struct {
		name  string
		known string // the initially cached object, as uid@version
		do    string
		want  string
	}{
		{"add", "", "+a/u1@2", "a Added u1@2 →2"},
		{"add then update", "", "+a/u1@2 ~a/u1@3", "a Added u1@2 Updated u1@3 →3"},
		{"add then several updates", "", "+a/u1@2 ~a/u1@3 ~a/u1@4 ~a/u1@5", "a Added u1@2 Updated u1@5+2 →5"},
		{"update of a cached object", "u1@1", "~a/u1@2", "a Updated u1@2 →2"},
		{"several updates of a cached object", "u1@1", "~a/u1@2 ~a/u1@3 ~a/u1@4", "a Updated u1@4+2 →4"},
		{"delete of a cached object", "u1@1", "-a/u1@2", "a Deleted u1@2 →2"},
		{"updates then delete", "u1@1", "~a/u1@2 ~a/u1@3 -a/u1@4", "a Deleted u1@4+2 →4"},
		{"duplicate delete", "u1@1", "-a/u1@2 -a/u1@2", "a Deleted u1@2 →2"},
		{"added and deleted before Pop", "", "+a/u1@2 ~a/u1@3 -a/u1@4", "a Deleted u1@4+2 →4"},
		{"recreated", "u1@1", "-a/u1@2 +a/u2@3", "a Deleted u1@2 Added u2@3 →3"},
		{"recreated then updated", "u1@1", "-a/u1@2 +a/u2@3 ~a/u2@4 ~a/u2@5", "a Deleted u1@2 Added u2@3 Updated u2@5+1 →5"},
		{"update with a new UID", "u1@1", "~a/u2@3", "a Deleted u1 unseen Added u2@3 →3"},
		{"new UID while an update is pending", "u1@1", "~a/u1@2 +a/u2@3", "a Deleted u1@2+1 unseen Added u2@3 →3"},
		{"recreated twice", "u1@1", "+a/u2@2 +a/u3@3", "a Deleted u1+2 unseen Added u3@3 →3"},
		{"recreated and deleted again", "u1@1", "-a/u1@2 +a/u2@3 ~a/u2@4 -a/u2@5", "a Deleted u1@2+3 →5"},
		{"added and recreated before Pop", "", "+a/u1@2 +a/u2@3", "a Deleted u1@2+1 unseen Added u2@3 →3"},
		{"added again with the same UID", "u1@1", "-a/u1@2 +a/u1@3", "a Deleted u1@2 Added u1@3 →3"},
		{"delete with a different UID", "u1@1", "-a/u2@5", "a Deleted u1 unseen →5"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			r := newFixture(t, fifo.Config{})
			if test.known != "" {
				r.has(obj(t, "a", test.known[:2], test.known[3:]))
			}
			r.do(test.do)
			r.expect(test.want)
		})
	}
}

// Guarantee 14: the queue is bounded and never blocks a watch.
// With a stalled consumer, the queue holds at most one entry per object.
func TestQueueIsBoundedByObjectCount(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("+a/u1@1")
	for i := range 5000 {
		if err := r.Update(obj(t, "a", "u1", strconv.Itoa(i+2))); err != nil {
			t.Fatal(err)
		}
	}
	r.expect("a Added u1@1 Updated u1@5001+4999 →5001")
}

func TestDuplicateEventWithSameResourceVersionQueuesNoUpdate(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", "7"))
	r.do("+a/u1@7 ~a/u1@7")
	r.expect("Bookmark →7")
	r.do("~a/u1@8 ~a/u1@8 +a/u1@8")
	r.expect("a Updated u1@8 →8")
}

// Corresponds to client-go's TestDeltaFIFO_DeleteExistingNonPropagated.
func TestDeleteOfUnknownObjectIsIgnored(t *testing.T) {
	r := newFixture(t, fifo.Config{})
	r.do("-a/u1@7")
	r.expect("Bookmark →7")
}

// Some aggregated APIs set no resourceVersion, so the FIFO cannot detect duplicates and must queue every event.
func TestObjectWithoutResourceVersionIsAlwaysQueued(t *testing.T) {
	r := newFixture(t, fifo.Config{}).has(obj(t, "a", "u1", ""))
	r.do("~a/u1@")
	r.expect("a Updated u1@ →1")
}
