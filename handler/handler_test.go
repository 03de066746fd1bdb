package handler

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/predicate"
	"millrace/wire"
	"millrace/workqueue"
)

// recordingQueue is a fake Queue that records its calls.
type recordingQueue []string

func (b *recordingQueue) Add(k types.NamespacedName, c workqueue.Cause)       { b.note("add", k, c) }
func (b *recordingQueue) AddUrgent(k types.NamespacedName, c workqueue.Cause) { b.note("urgent", k, c) }
func (b *recordingQueue) AddLow(k types.NamespacedName, c workqueue.Cause)    { b.note("low", k, c) }
func (b *recordingQueue) Reset(k types.NamespacedName)                        { *b = append(*b, "reset "+k.String()) }

func (b *recordingQueue) note(lane string, k types.NamespacedName, c workqueue.Cause) {
	*b = append(*b, fmt.Sprintf("%s %s: %s", lane, k, c))
}

// expect checks the recorded calls and then clears them.
func (b *recordingQueue) expect(t *testing.T, want ...string) {
	t.Helper()
	if diff := cmp.Diff(want, append([]string(nil), *b...)); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	*b = nil
}

var key = types.NamespacedName{Namespace: "default", Name: "a"}

// object returns an object with the given generation and owners. Each owner is written as apiVersion/kind/name.
func object(tb testing.TB, version string, generation int, owners ...string) *wire.Object {
	tb.Helper()
	var refs []string
	for _, o := range owners {
		i, j := strings.LastIndexByte(o, '/'), strings.LastIndexByte(o[:strings.LastIndexByte(o, '/')], '/')
		refs = append(refs, fmt.Sprintf(`{"apiVersion":%q,"kind":%q,"name":%q,"uid":"u"}`, o[:j], o[j+1:i], o[i+1:]))
	}
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil,
		`{"metadata":{"name":"a","namespace":"default","uid":"u","resourceVersion":%q,"generation":%d,"ownerReferences":[%s]}}`,
		version, generation, strings.Join(refs, ",")))
	if err != nil {
		tb.Fatal(err)
	}
	return o
}

func created(o *wire.Object) indexer.Change {
	return indexer.Change{Type: indexer.Created, Key: key, New: o}
}

func updated(before, after *wire.Object) indexer.Change {
	return indexer.Change{Type: indexer.Updated, Key: key, Old: before, New: after}
}

func deleted(o *wire.Object) indexer.Change {
	return indexer.Change{Type: indexer.Deleted, Key: key, Old: o}
}

func resynced(o *wire.Object) indexer.Change {
	c := updated(o, o)
	c.Resync = true
	return c
}

func initial(c indexer.Change) indexer.Change {
	c.Initial = true
	return c
}

func merged(n int, c indexer.Change) indexer.Change {
	c.Merged = n
	return c
}

// Guarantee 2: objects from the initial list or a resync are enqueued at low priority.
// Guarantee 3: a deletion or a new generation is enqueued as urgent, which skips the key's retry backoff.
func TestEnqueueChoosesPriorityByEventTypeAndRecordsTheEvent(t *testing.T) {
	b := &recordingQueue{}
	h := Enqueue("taskruns", b)
	one, status, spec := object(t, "1", 1), object(t, "2", 1), object(t, "3", 2)

	h(initial(created(one)))
	b.expect(t, "low default/a: taskruns initial →1")
	h(resynced(one))
	b.expect(t, "low default/a: taskruns resync 1→1")
	h(created(one))
	b.expect(t, "reset default/a", "add default/a: taskruns create →1")
	h(updated(one, status))
	b.expect(t, "add default/a: taskruns update 1→2")
	h(updated(status, spec))
	b.expect(t, "urgent default/a: taskruns update 2→3")
	h(merged(2, updated(one, spec)))
	b.expect(t, "urgent default/a: taskruns update 1→3 ×3")
	h(deleted(spec))
	b.expect(t, "urgent default/a: taskruns delete 3→")
	h(indexer.Change{Type: indexer.Generic, Key: key})
	b.expect(t, "add default/a: taskruns generic")
}

// Guarantee 3: a recreated object does not inherit the failure count of the deleted object with the same name.
func TestRecreatingObjectResetsItsWorkqueueFailureCount(t *testing.T) {
	b := &recordingQueue{}
	h := Enqueue("taskruns", b)
	h(deleted(object(t, "1", 1)))
	h(created(object(t, "5", 1)))
	b.expect(t,
		"urgent default/a: taskruns delete 1→",
		"reset default/a",
		"add default/a: taskruns create →5")
}

const (
	ours    = "tekton.dev/v1/TaskRun/"
	older   = "tekton.dev/v1beta1/TaskRun/"
	foreign = "example.com/v1/TaskRun/"
	core    = "v1/TaskRun/"
	other   = "tekton.dev/v1/PipelineRun/"
)

var taskRun = schema.GroupKind{Group: "tekton.dev", Kind: "TaskRun"}

// Guarantee 5: a change to an object enqueues each of its current and previous owners that has the configured group and kind.
func TestOnlyOwnersOfConfiguredGroupAndKindAreEnqueued(t *testing.T) {
	b := &recordingQueue{}
	h := EnqueueOwner("pods", taskRun, b)
	h(created(object(t, "1", 1, other+"p", ours+"x", foreign+"f", core+"c", older+"y", ours+"x")))
	b.expect(t,
		"add default/x: pods create a →1",
		"add default/y: pods create a →1")
	h(created(object(t, "1", 1)))
	b.expect(t)
	h(deleted(object(t, "2", 1, ours+"x")))
	b.expect(t, "urgent default/x: pods delete a 2→")

	h = EnqueueOwner("pods", schema.GroupKind{Kind: "TaskRun"}, b)
	h(created(object(t, "1", 1, ours+"x", core+"c")))
	b.expect(t, "add default/c: pods create a →1")
}

// Guarantee 5: a change to an object enqueues each of its current and previous owners that has the configured group and kind.
func TestEnqueueOwnerEnqueuesOldAndNewOwner(t *testing.T) {
	b := &recordingQueue{}
	h := EnqueueOwner("pods", taskRun, b)
	h(updated(object(t, "1", 1, ours+"x", ours+"y", ours+"x"), object(t, "2", 1, older+"y", ours+"z")))
	b.expect(t,
		"add default/y: pods update a 1→2",
		"add default/z: pods update a 1→2",
		"add default/x: pods update a 1→2")
}

// Guarantee 5: a change to an object enqueues each of its current and previous owners that has the configured group and kind.
func TestClusterScopedOwnerIsEnqueuedWithoutNamespace(t *testing.T) {
	b := &recordingQueue{}
	h := EnqueueClusterOwner("pods", schema.GroupKind{Kind: "Node"}, b)
	h(updated(object(t, "1", 1, "v1/Node/x"), object(t, "2", 1, "v1/Node/y", ours+"z")))
	b.expect(t,
		"add /y: pods update a 1→2",
		"add /x: pods update a 1→2")
}

// Guarantee 4: by default, only a child's deletion ends its owner's backoff.
func TestChildChangeIsUrgentOnlyIfItIsADeletionOrPassesAPredicate(t *testing.T) {
	b := &recordingQueue{}
	ended := func(c indexer.Change) bool { return c.New != nil && c.New.ResourceVersion() == "9" }
	h := EnqueueOwner("pods", taskRun, b, ended)
	running, done := object(t, "8", 1, ours+"x"), object(t, "9", 2, ours+"x")
	h(created(running))
	b.expect(t, "add default/x: pods create a →8")
	h(updated(running, done))
	b.expect(t, "urgent default/x: pods update a 8→9")
	h(resynced(done))
	b.expect(t, "low default/x: pods resync a 9→9")
	h(initial(created(done)))
	b.expect(t, "low default/x: pods initial a →9")
	h(deleted(done))
	b.expect(t, "urgent default/x: pods delete a 9→")
}

// Guarantee 6: handlers accept changes whose old or new object is nil.
func TestKeyIsEnqueuedEvenIfOldOrNewObjectIsNil(t *testing.T) {
	full := object(t, "1", 1, ours+"x")
	for _, typ := range []indexer.ChangeType{indexer.Created, indexer.Updated, indexer.Deleted, indexer.Generic} {
		for _, c := range []indexer.Change{{}, {Old: full}, {New: full}, {FinalStateUnknown: true}, {Resync: true}, {Initial: true}} {
			c.Type, c.Key = typ, key
			b := &recordingQueue{}
			urgent := []predicate.Func{predicate.And(predicate.GenerationChanged, predicate.NoGeneration, predicate.Dependent, predicate.LabelChanged)}
			Enqueue("taskruns", b, urgent...)(c)
			if !strings.Contains(fmt.Sprint(*b), "default/a") {
				t.Errorf("%v %+v: Enqueue called %v", typ, c, *b)
			}
			*b = nil
			EnqueueOwner("pods", taskRun, b, urgent...)(c)
			if calls, owned := len(*b), c.Old != nil || c.New != nil; calls > 1 || (calls == 1) != owned {
				t.Errorf("%v %+v: EnqueueOwner called %v", typ, c, *b)
			}
			*b = nil
			EnqueueMapped("tasks", b, func(c indexer.Change) []types.NamespacedName { return []types.NamespacedName{c.Key} }, urgent...)(c)
			if len(*b) != 1 {
				t.Errorf("%v %+v: EnqueueMapped called %v", typ, c, *b)
			}
		}
	}
}

// Guarantee 3: an update that matches a caller's predicate is enqueued as urgent, which skips the key's retry backoff.
func TestUpdateMatchingCustomPredicateIsEnqueuedAsUrgent(t *testing.T) {
	b := &recordingQueue{}
	h := Enqueue("taskruns", b, func(c indexer.Change) bool { return true })
	h(updated(object(t, "1", 1), object(t, "2", 1)))
	b.expect(t, "urgent default/a: taskruns update 1→2")
}

// Guarantee 4: by default, a change to a child object does not end its owner's backoff.
func TestEveryKeyReturnedByMapFunctionIsEnqueued(t *testing.T) {
	b := &recordingQueue{}
	h := EnqueueMapped("tasks", b, func(c indexer.Change) []types.NamespacedName {
		return []types.NamespacedName{{Namespace: "n", Name: c.Old.ResourceVersion()}, {Namespace: "m", Name: c.New.ResourceVersion()}}
	}, func(c indexer.Change) bool { return c.Merged > 0 })
	one, two := object(t, "1", 1), object(t, "2", 2)
	h(updated(one, two))
	b.expect(t, "add n/1: tasks update a 1→2", "add m/2: tasks update a 1→2")
	h(merged(1, updated(one, two)))
	b.expect(t, "urgent n/1: tasks update a 1→2 ×2", "urgent m/2: tasks update a 1→2 ×2")
}

func TestHandlerReceivesOnlyChangesThatMatchPredicate(t *testing.T) {
	b := &recordingQueue{}
	h := When(predicate.Not(predicate.Dependent), Enqueue("pods", b))
	h(deleted(object(t, "1", 1)))
	b.expect(t)
	h(initial(created(object(t, "1", 1))))
	b.expect(t, "low default/a: pods initial →1")
}

// noopQueue is a Queue that discards every call.
type noopQueue struct{}

func (noopQueue) Add(types.NamespacedName, workqueue.Cause)       {}
func (noopQueue) AddUrgent(types.NamespacedName, workqueue.Cause) {}
func (noopQueue) AddLow(types.NamespacedName, workqueue.Cause)    {}
func (noopQueue) Reset(types.NamespacedName)                      {}

// Guarantee 1: handlers do not allocate.
func TestHandlersDoNotAllocate(t *testing.T) {
	urgent := func(c indexer.Change) bool { return c.Type == indexer.Deleted }
	change := updated(object(t, "1", 1, ours+"x"), object(t, "2", 1, ours+"y"))
	for name, h := range map[string]func(indexer.Change){
		"Enqueue":             Enqueue("taskruns", noopQueue{}, urgent),
		"EnqueueClusterOwner": EnqueueClusterOwner("pods", taskRun, noopQueue{}, urgent),
		"EnqueueOwner":        EnqueueOwner("pods", taskRun, noopQueue{}, urgent),
	} {
		if n := testing.AllocsPerRun(100, func() { h(change) }); n != 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
}

func BenchmarkEnqueue(b *testing.B) {
	h := Enqueue("taskruns", noopQueue{})
	change := updated(object(b, "1", 1), object(b, "2", 1))
	b.ReportAllocs()
	for b.Loop() {
		h(change)
	}
}

func BenchmarkEnqueueOwner(b *testing.B) {
	h := EnqueueOwner("pods", taskRun, noopQueue{})
	change := updated(object(b, "1", 1, ours+"x"), object(b, "2", 1, ours+"x"))
	b.ReportAllocs()
	for b.Loop() {
		h(change)
	}
}

// Guarantee 7: WhenElse passes the changes that its predicate rejects to a second handler.
func TestChangesRejectedByPredicateGoToFallbackHandler(t *testing.T) {
	var queue, dropped recordingQueue
	to := func(q Queue) func(indexer.Change) {
		return EnqueueOwner("pods", schema.GroupKind{Group: "tekton.dev", Kind: "TaskRun"}, q)
	}
	handle := WhenElse(predicate.GenerationChanged, to(&queue), to(&dropped))
	was, now := object(t, "7", 1, "tekton.dev/v1/TaskRun/build"), object(t, "8", 1, "tekton.dev/v1/TaskRun/build")
	handle(indexer.Change{Type: indexer.Updated, Key: key, Old: was, New: now})
	queue.expect(t)
	dropped.expect(t, "add default/build: pods update a 7→8")
	handle(indexer.Change{Type: indexer.Updated, Key: key, Old: was, New: object(t, "9", 2, "tekton.dev/v1/TaskRun/build")})
	queue.expect(t, "add default/build: pods update a 7→9")
	dropped.expect(t)
}

// Guarantee 8: an enqueue records when its watch event was received.
func TestEnqueueRecordsWhenWatchEventWasReceived(t *testing.T) {
	received := time.Now().Add(-time.Second)
	var got time.Time
	q := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: workqueue.Trace[types.NamespacedName]{
		OnAsk: func(_ types.NamespacedName, a workqueue.Asked) { got = a.Cause.First },
	}})
	Enqueue("taskruns", q)(indexer.Change{Type: indexer.Updated, Key: key, New: object(t, "8", 1), Received: received})
	if !got.Equal(received) {
		t.Errorf("Cause.First = %v, want %v", got, received)
	}
}
