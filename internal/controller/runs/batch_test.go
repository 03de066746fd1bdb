package runs

import (
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

func newBatcher() *Batcher {
	return &Batcher{
		TaskRuns:     workqueue.New(workqueue.Config[types.NamespacedName]{}),
		PipelineRuns: workqueue.New(workqueue.Config[types.NamespacedName]{}),
		Succeeded:    wire.NewFacet("status.conditions[type=Succeeded].status"),
	}
}

func childWithStatus(t *testing.T, facet wire.Facet, status string) *wire.Object {
	t.Helper()
	child, err := wire.NewScanner(facet).Scan(wire.JSON, []byte(`{"metadata":{"namespace":"ci","name":"child","uid":"c","resourceVersion":"1",
		"ownerReferences":[{"kind":"PipelineRun","name":"parent","uid":"p","controller":true}]},
		"status":{"conditions":[{"type":"Succeeded","status":"`+status+`"}]}}`))
	require.NoError(t, err)
	return child.Own()
}

func TestChildCompletionsAreBatchedOnlyWhileSiblingTaskRunsWaitInTheWorkqueue(t *testing.T) {
	key := func(name string) types.NamespacedName { return types.NamespacedName{Namespace: "ci", Name: name} }
	queued, running := []types.NamespacedName{key("queued")}, []types.NamespacedName{key("running")}
	type completion struct {
		status   string
		siblings []types.NamespacedName
	}
	for name, c := range map[string]struct {
		queueWait time.Duration
		children  []completion
		want      time.Duration
	}{
		"overloaded":             {time.Second, []completion{{"True", queued}}, 4 * time.Second},
		"run with controls":      {time.Second, []completion{{"True", queued}}, 250 * time.Millisecond},
		"very long wait":         {time.Minute, []completion{{"True", queued}}, 20 * time.Second},
		"short wait":             {99 * time.Millisecond, []completion{{"True", queued}}, 0},
		"sibling running":        {time.Second, []completion{{"True", running}}, 0},
		"second child joins":     {time.Second, []completion{{"True", queued}, {"True", running}}, 4 * time.Second},
		"second child fails":     {time.Second, []completion{{"True", queued}, {"False", queued}}, 0},
		"last sibling completes": {time.Second, []completion{{"True", queued}, {"True", nil}}, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := newBatcher()
			b.HasControls = func(types.NamespacedName) bool { return name == "run with controls" }
			b.TaskRuns.Add(key("queued"), workqueue.Cause{})
			b.PipelineRuns.AddAfter(key("parent"), time.Hour, workqueue.Cause{Source: "timeout"})
			time.Sleep(c.queueWait)
			start := time.Now()
			for _, child := range c.children {
				b.Unfinished = func(types.UID) []types.NamespacedName { return child.siblings }
				b.Wrap(func(indexer.Change) { b.PipelineRuns.Add(key("parent"), workqueue.Cause{}) })(indexer.Change{
					Key: key("child"), Old: childWithStatus(t, b.Succeeded, "Unknown"), New: childWithStatus(t, b.Succeeded, child.status),
				})
			}
			if got, _, err := b.PipelineRuns.Get(t.Context()); err != nil || got != key("parent") || time.Since(start) != c.want {
				t.Errorf("%s: got %v, %v after %v; want the parent after %v", name, got, err, time.Since(start), c.want)
			}
		})
	}
}

func TestChildCompletionReconcilesAPipelineRunWithoutWaitingForItsBackoff(t *testing.T) {
	parent, sibling := types.NamespacedName{Namespace: "ci", Name: "parent"}, types.NamespacedName{Namespace: "ci", Name: "sibling"}
	for name, c := range map[string]struct {
		failsAfter, want time.Duration // both measured from when the child TaskRun succeeds
	}{
		"already in backoff":              {0, 0},
		"reconcile fails during delay":    {time.Second, maxBatchDelay},
		"reconcile fails after the delay": {30 * time.Second, 30 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := newBatcher()
			b.Unfinished = func(types.UID) []types.NamespacedName { return []types.NamespacedName{sibling} }
			get := func() {
				_, _, err := b.PipelineRuns.Get(t.Context())
				require.NoError(t, err)
			}
			fail := func() {
				b.PipelineRuns.AddRateLimitedWithin(parent, 5*time.Minute, time.Hour, workqueue.Cause{})
				b.PipelineRuns.Done(parent)
			}
			b.TaskRuns.Add(sibling, workqueue.Cause{})
			time.Sleep(time.Minute)
			b.PipelineRuns.Add(parent, workqueue.Cause{})
			get()
			if c.failsAfter == 0 {
				fail()
			}
			start := time.Now()
			b.Wrap(func(indexer.Change) { b.PipelineRuns.AddUrgent(parent, workqueue.Cause{}) })(indexer.Change{
				Key: types.NamespacedName{Namespace: "ci", Name: "child"}, Old: childWithStatus(t, b.Succeeded, "Unknown"),
				New: childWithStatus(t, b.Succeeded, "True"),
			})
			if c.failsAfter > 0 {
				time.Sleep(c.failsAfter)
				fail()
			}
			if get(); time.Since(start) != c.want {
				t.Errorf("%s: got the parent after %v, want %v", name, time.Since(start), c.want)
			}
		})
	}
}
