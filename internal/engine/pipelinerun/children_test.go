package pipelinerun

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/wire"
)

// states returns the spec and status JSON of a child run in various states.
func states() map[string]string {
	return map[string]string{
		"made":    `"spec":{}`,
		"running": `"spec":{},"status":{"startTime":"2026-01-02T03:04:05Z","conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running"}]}`,
		"done": `"spec":{},"status":{"startTime":"2026-01-02T03:04:05Z",` +
			`"conditions":[{"type":"Other","status":"False"},{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`,
		"failed":    `"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"StepFailed"}],"retriesStatus":[{}]}`,
		"cancelled": `"spec":{"status":"TaskRunCancelled","statusMessage":"TaskRun cancelled as somebody said so."}`,
		"late":      `"spec":{"status":"TaskRunCancelled","statusMessage":"TaskRun cancelled ` + crds.TimedOutSuffix + `"}`,
		"custom":    `"spec":{"status":"RunCancelled","statusMessage":"CustomRun cancelled ` + crds.TimedOutSuffix + `"}`,
		"ending":    `"spec":{"status":"CancelledRunFinally"}`,
		"ended":     `"spec":{"status":"Cancelled"},"status":{"conditions":[{"type":"Succeeded","status":"False","reason":"Cancelled"}]}`,
		"wordy": `"spec":{"statusMessage":"` + strings.Repeat("why ",
			400) + `"},"status":{"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`,
	}
}

func childObject(t *testing.T, facets Facets, state, more string) *wire.Object {
	t.Helper()
	raw := fmt.Sprintf(`{"metadata":{"namespace":"n","name":"c","uid":"u-c","resourceVersion":"1","labels":{"tekton.dev/pipelineTask":"build"}%s,
		"ownerReferences":[{"apiVersion":"tekton.dev/v1","kind":"PipelineRun","name":"run","uid":"u-run","controller":true}]},%s}`, more, state)
	o, err := wire.NewScanner(facets.List()...).Scan(wire.JSON, []byte(raw))
	if err != nil {
		t.Fatal(err)
	}
	return o.Own()
}

// Guarantee 6: the few fields that the cache extracts from a child run must give the same summary as decoding the whole object.
func TestCachedChildRunSummaryMatchesTheFullyDecodedObject(t *testing.T) {
	for name, state := range states() {
		for _, more := range []string{"", `,"deletionTimestamp":"2026-01-02T03:04:05Z"`,
			`,"annotations":{"` + crds.AnnotationStatusMessage + `":"PipelineRun cancelled ` + crds.TimedOutSuffix + `"}`} {
			for kind, facets := range map[string]Facets{crds.KindTaskRun: TaskRunFacets(),
				crds.KindCustomRun: TaskRunFacets(), crds.KindPipelineRun: InnerFacets()} {
				o := childObject(t, facets, state, more)
				cache := indexer.New("children")
				of, want := TaskRunsOf, func() dag.Child { return summarizeTaskRun(decodeTo[crds.TaskRun](t, o)) }
				switch kind {
				case crds.KindCustomRun:
					of, want = CustomRunsOf, func() dag.Child { return summarizeCustomRun(decodeTo[crds.CustomRun](t, o)) }
				case crds.KindPipelineRun:
					of, want = PipelineRunsOf, func() dag.Child { return summarizePipelineRun(decodeTo[crds.PipelineRun](t, o)) }
				}
				children := of(cache, facets)
				cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
				seen, err := children.snapshot("u-run", childSnapshot{})
				got := seen.children
				if err != nil || len(got) != 1 {
					t.Fatalf("%s: %+v %v", name, got, err)
				}
				wanted := want()
				if wanted.Status == "Unknown" && got[0].Status == "" {
					wanted.Status = "" // Unknown and "" both mean that the child has not completed
				}
				if diff := cmp.Diff(wanted, *got[0]); diff != "" {
					t.Errorf("%s %s (-decoded +from facets):\n%s", kind, name, diff)
				}
			}
		}
	}
}

func decodeTo[T any](t *testing.T, o *wire.Object) *T {
	t.Helper()
	into := new(T)
	if err := json.Unmarshal(o.Bytes(), into); err != nil {
		t.Fatal(err)
	}
	return into
}

func TestChildrenAreSelectedByControllerUID(t *testing.T) {
	cache := indexer.New("children")
	children := TaskRunsOf(cache, TaskRunFacets())
	for name, owner := range map[string]string{
		"mine":     `{"kind":"PipelineRun","name":"run","uid":"u-run","controller":true}`,
		"beside":   `{"kind":"PipelineRun","name":"run","uid":"u-run"}`,
		"theirs":   `{"kind":"PipelineRun","name":"run","uid":"u-before","controller":true}`,
		"stranger": `{"kind":"CronJob","name":"run","uid":"u-run","controller":true}`,
	} {
		o := must(wire.NewScanner(TaskRunFacets().List()...).Scan(wire.JSON,
			fmt.Appendf(nil, `{"metadata":{"namespace":"n","name":%q,"uid":%q,"ownerReferences":[%s]}}`, name, name, owner))).Own()
		cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	}
	got := must(children.snapshot("u-run", childSnapshot{})).children
	if len(got) != 1 || got[0].Name != "mine" {
		t.Errorf("%+v", got)
	}
}

// Guarantee 6: progress updates of a child run do not cause a reconcile of its PipelineRun.
func TestOnlyChildCompletionOrDeletionEnqueuesTheParent(t *testing.T) {
	taskRun, custom := TaskRunFacets(), TaskRunFacets()
	object := func(f Facets, state string) *wire.Object {
		if state == "" {
			return nil
		}
		if state == "deleting" {
			return childObject(t, f, states()["running"], `,"deletionTimestamp":"2026-01-02T03:04:05Z"`)
		}
		return childObject(t, f, states()[state], "")
	}
	for _, c := range []struct {
		facets   Facets
		from, to string
		enqueues bool
	}{
		{taskRun, "", "made", false},
		{taskRun, "", "done", true}, // the child had already completed when the watch first reported it
		{taskRun, "made", "running", false},
		{taskRun, "running", "running", false},
		{taskRun, "running", "cancelled", false},
		{taskRun, "running", "done", true},
		{taskRun, "running", "failed", true},
		{taskRun, "done", "done", false},
		{taskRun, "running", "deleting", true},
		{taskRun, "running", "", true},
		{custom, "made", "running", false},
		{custom, "running", "running", false},
		{custom, "running", "done", true},
	} {
		change := indexer.Change{Old: object(c.facets, c.from), New: object(c.facets, c.to)}
		if got := c.facets.IsNews(change); got != c.enqueues {
			t.Errorf("IsNews from %q to %q = %t", c.from, c.to, got)
		}
	}
}

// The cache extracts a few status fields (facets) from each child run, and stores identical values only once. A timestamp among those
// fields would prevent that, because it differs for each run.
func TestCacheStoresIdenticalChildStatusFieldsOnce(t *testing.T) {
	for _, facet := range TaskRunFacets().List() {
		if strings.Contains(facet.String(), "Time") && !strings.Contains(facet.String(), "deletion") {
			t.Errorf("facet %s differs for each TaskRun", facet)
		}
	}
}
