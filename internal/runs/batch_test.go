package runs

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
	"millrace/workqueue"
)

func childWithStatus(t *testing.T, facet wire.Facet, status string) (child *wire.Object) {
	t.Helper()
	list := `{"metadata":{},"items":[{"metadata":{"namespace":"ci","name":"child","uid":"c","resourceVersion":"1",
		"ownerReferences":[{"kind":"PipelineRun","name":"parent","uid":"p","controller":true}]},
		"status":{"conditions":[{"type":"Succeeded","status":"` + status + `"}]}}]}`
	if _, err := wire.NewScanner(facet).List(wire.JSON, strings.NewReader(list), func(o *wire.Object, err error) error {
		child = o.Own()
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return child
}

func TestAParentIsDelayedOnlyWhileASiblingIsInTheBacklog(t *testing.T) {
	key := func(name string) types.NamespacedName { return types.NamespacedName{Namespace: "ci", Name: name} }
	for name, c := range map[string]struct {
		backlog         int
		sibling, status string
		want            time.Duration
	}{
		"backlog":         {200, "queued-0", "True", 200 * delayPerKey},
		"large backlog":   {5000, "queued-0", "True", maxBatchDelay},
		"small backlog":   {minBacklog - 1, "queued-0", "True", 0},
		"sibling running": {200, "running", "True", 0},
		"child failed":    {200, "queued-0", "False", 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := Batcher{
				TaskRuns:     workqueue.New(workqueue.Config[types.NamespacedName]{}),
				PipelineRuns: workqueue.New(workqueue.Config[types.NamespacedName]{}),
				Succeeded:    wire.NewFacet("status.conditions[type=Succeeded].status"),
				Unfinished:   func(types.UID) []types.NamespacedName { return []types.NamespacedName{key(c.sibling)} },
			}
			for i := range c.backlog {
				b.TaskRuns.Add(key(fmt.Sprint("queued-", i)), workqueue.Cause{})
			}
			start := time.Now()
			b.Wrap(func(indexer.Change) { b.PipelineRuns.Add(key("parent"), workqueue.Cause{}) })(indexer.Change{
				Key: key("child"), Old: childWithStatus(t, b.Succeeded, "Unknown"), New: childWithStatus(t, b.Succeeded, c.status),
			})
			if got, _, err := b.PipelineRuns.Get(t.Context()); err != nil || got != key("parent") || time.Since(start) != c.want {
				t.Errorf("%s: got %v, %v after %v; want the parent after %v", name, got, err, time.Since(start), c.want)
			}
		})
	}
}
