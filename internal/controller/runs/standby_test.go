package runs

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

// cacheOfRuns returns an empty TaskRun cache and its tracker of unfinished runs.
func cacheOfRuns() (*indexer.Indexer, Active) {
	store := indexer.New("taskruns")
	return store, NewActive(store, wire.NewFacet("status.conditions[type=Succeeded].status"))
}

// addRun adds the run "run-i" to the store and passes the change to handle.
func addRun(t *testing.T, store *indexer.Indexer, i int, handle func(indexer.Change)) types.NamespacedName {
	t.Helper()
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":"run-%d","uid":"u%d","resourceVersion":"%d"}}`, i, i, i+1))
	require.NoError(t, err)
	for _, c := range store.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}}) {
		handle(c)
	}
	return o.Key()
}

func TestStandbyQueuesNothingUntilTakeOver(t *testing.T) {
	var s Standby
	store, runs := cacheOfRuns()
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
	handle := handler.When(s.IsLeader, handler.Enqueue("taskruns", queue))
	for i := range 100 {
		addRun(t, store, i, handle)
	}
	if n := queue.Len(); n != 0 {
		t.Errorf("a standby has %d keys in its queue", n)
	}
	var watch sync.WaitGroup
	watch.Go(func() { // Watch events keep arriving during the takeover.
		for i := 100; i < 2000; i++ {
			addRun(t, store, i, handle)
		}
	})
	s.TakeOver(runs, queue)
	watch.Wait()
	if n := queue.Len(); n != 2000 {
		t.Errorf("%d keys of 2000 are in the queue", n)
	}
}

// The strings in a cache key point into the cached object. The workqueue must get copies, or it would keep the object from being garbage collected.
func TestFailoverEnqueuesCopiesOfCacheKeys(t *testing.T) {
	var s Standby
	store, runs := cacheOfRuns()
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
	addRun(t, store, 1, func(indexer.Change) {})
	s.TakeOver(runs, queue)
	key, _, err := queue.Get(t.Context())
	require.NoError(t, err)
	for of := range store.Keys() {
		if key != of || unsafe.StringData(key.Name) == unsafe.StringData(of.Name) || unsafe.StringData(key.Namespace) == unsafe.StringData(of.Namespace) {
			t.Errorf("%s shares memory with the cached object", key)
		}
	}
}

// After a restart or failover, unfinished runs must not wait in the queue behind thousands of completed ones.
func TestUnfinishedRunsAreEnqueuedFirst(t *testing.T) {
	var list strings.Builder
	list.WriteString(`{"kind":"TaskRunList","apiVersion":"tekton.dev/v1","metadata":{"resourceVersion":"999"},"items":[`)
	for i := range 100 {
		fmt.Fprintf(&list,
			`{"metadata":{"namespace":"ci","name":"old-%d","uid":"u%d","resourceVersion":"%d"},"status":{"conditions":[{"type":"Succeeded","status":%q}]}},`,
			i, i, i+1, []string{"True", "False"}[i%2])
	}
	list.WriteString(
		`{"metadata":{"namespace":"ci","name":"running","uid":"r","resourceVersion":"200"},"status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}},
		{"metadata":{"namespace":"ci","name":"waiting","uid":"w","resourceVersion":"300"}}]}`)

	for name, takeOver := range map[string]func(*Standby, Active, handler.Queue){
		"first list": func(*Standby, Active, handler.Queue) {},
		"take-over":  func(s *Standby, runs Active, q handler.Queue) { s.TakeOver(runs, q) },
	} {
		t.Run(name, func(t *testing.T) {
			var s Standby
			s.isLeader.Store(name == "first list")
			store, runs := cacheOfRuns()
			queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
			handle := handler.When(s.IsLeader, Enqueue("taskruns", runs, queue))
			runUntilSynced(t, store, firstList(t, store, runs.succeededFacet, list.String()), handle)
			takeOver(&s, runs, queue)
			if n := queue.Len(); n != 102 {
				t.Fatalf("%d keys of 102 are in the queue", n)
			}
			for _, want := range []string{"running", "waiting"} {
				key, _, err := queue.Get(t.Context())
				if err != nil || key.Name != want {
					t.Errorf("%s goes before %s; %v", key.Name, want, err)
				}
			}
		})
	}
}
