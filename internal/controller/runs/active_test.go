package runs

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/engine/pipelinerun"
	"millrace/test/util/require"
	"millrace/wire"
)

// firstList returns a FIFO that holds the given JSON list of runs as its initial list.
func firstList(t *testing.T, store *indexer.Indexer, facet wire.Facet, list string) *fifo.FIFO {
	t.Helper()
	deltas := fifo.New(store, fifo.Config{})
	deltas.Begin()
	_, err := wire.NewScanner(facet).List(wire.JSON, strings.NewReader(list), func(o *wire.Object, err error) error {
		return errors.Join(err, deltas.Item(o))
	})
	require.NoError(t, err)
	deltas.Commit("9")
	return deltas
}

// runUntilSynced runs the indexer with the given handlers until it has processed the initial list.
func runUntilSynced(t *testing.T, store *indexer.Indexer, deltas *fifo.FIFO, handlers ...func(indexer.Change)) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	done := make(chan error, 1)
	go func() { done <- store.Run(ctx, deltas, handlers...) }()
	<-store.Synced()
	if stop(); <-done != nil {
		t.Fatal("the cache has failed")
	}
}

// A cached pod stays uncompressed while OwnerRunning is true: that is, while some TaskRun that owns the pod, matched by UID, has not completed.
func TestPodCountsAsActiveOnlyWhileATaskRunThatOwnsItIsUnfinished(t *testing.T) {
	succeeded := wire.NewFacet("status.conditions[type=Succeeded].status")
	taskRuns := indexer.New("taskruns")
	working := NewActive(taskRuns, succeeded)
	list := `{"kind":"TaskRunList","apiVersion":"tekton.dev/v1","metadata":{"resourceVersion":"9"},"items":[
		{"metadata":{"namespace":"ci","name":"new","uid":"new","resourceVersion":"1"}},
		{"metadata":{"namespace":"ci","name":"running","uid":"running","resourceVersion":"2"},` +
		`"status":{"conditions":[{"type":"Succeeded","status":"Unknown"}]}},
		{"metadata":{"namespace":"ci","name":"good","uid":"good","resourceVersion":"3"},"status":{"conditions":[{"type":"Succeeded","status":"True"}]}},
		{"metadata":{"namespace":"ci","name":"bad","uid":"bad","resourceVersion":"4"},` +
		`"status":{"conditions":[{"type":"Other","status":"Unknown"},{"type":"Succeeded","status":"False"}]}}]}`
	deltas := firstList(t, taskRuns, succeeded, list)
	// An owner that is not in the cache yet counts as not running.
	orphan, err := wire.Scan(wire.JSON, []byte(`{"metadata":{"namespace":"ci","name":"p","ownerReferences":[{"name":"unheard","uid":"unheard"}]}}`))
	if err != nil || working.OwnerRunning(orphan) {
		t.Errorf("an unknown owner counts as running before the cache has synced; error %v", err)
	}
	runUntilSynced(t, taskRuns, deltas)
	if n := working.Count(); n != 2 {
		t.Errorf("%d runs are running, want 2", n)
	}
	for owners, live := range map[string]bool{
		``:                                   false,
		`{"name":"new","uid":"new"}`:         true,
		`{"name":"running","uid":"running"}`: true,
		`{"name":"running","uid":"before"}`:  false,
		`{"name":"good","uid":"good"}`:       false,
		`{"name":"bad","uid":"bad"}`:         false,
		`{"name":"unheard","uid":"unheard"}`: false,
		`{"name":"good","uid":"good"},{"name":"running","uid":"running"}`: true,
	} {
		pod, err := wire.Scan(wire.JSON, []byte(`{"metadata":{"namespace":"ci","name":"p","ownerReferences":[`+owners+`]}}`))
		require.NoError(t, err)
		if got := working.OwnerRunning(pod); got != live {
			t.Errorf("OwnerRunning with owners [%s]: %t, want %t", owners, got, live)
		}
	}
}

// The cache indexes status fields only up to a size limit, which a long cancellation message can exceed.
// Such a run must still count as completed. Otherwise metrics, cache compression and queue priority would treat the run as running.
func TestRunWithLongMessageIsSeenAsCompleted(t *testing.T) {
	const run = `{"metadata":{"namespace":"ci","name":"%[1]s","uid":"%[1]s","resourceVersion":"1",
			"annotations":{"millrace.dev/status-message":"%[3]s"},"labels":{"tekton.dev/pipelineTask":"%[3]s"}},
		"spec":{"status":"Cancelled","statusMessage":"%[3]s"},
		"status":{"conditions":[{"type":"Succeeded","status":"%[2]s","reason":"%[3]s"}]}}`
	for what, facets := range map[string]pipelinerun.Facets{"TaskRuns": pipelinerun.TaskRunFacets(), "PipelineRuns": pipelinerun.InnerFacets()} {
		store := indexer.New(what)
		w := NewActive(store, wire.NewFacet("status.conditions[type=Succeeded].status"))
		for name, status := range map[string]string{"good": "True", "bad": "False", "goes-on": "Unknown"} {
			o, err := wire.NewScanner(facets.List()...).Scan(wire.JSON, fmt.Appendf(nil, run, name, status, strings.Repeat("x", 2048)))
			require.NoError(t, err)
			if ended := status != "Unknown"; w.Running(o) == ended {
				t.Errorf("%s: %s is running: %t", what, name, ended)
			}
			store.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
		}
		if n := w.Count(); n != 1 {
			t.Errorf("%d %s are running, want 1", n, what)
		}
	}
}
