package metrics

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/util/require"
	"millrace/workqueue"
)

// Each queue state has its own gauge. workqueue_depth, which dashboards use, is the sum of the ready and dirty keys.
func TestQueueKeysAreCountedByState(t *testing.T) {
	r := New()
	trace, watch := r.Queue("q")
	q := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: trace, Limiter: workqueue.Exponential(time.Hour, time.Hour)})
	watch(q)
	key := func(name string) types.NamespacedName { return types.NamespacedName{Name: name} }
	why := workqueue.Cause{Source: "test", Event: "update"}
	for _, k := range []string{"dirty", "processing"} {
		q.Add(key(k), why)
		_, _, err := q.Get(context.Background())
		require.NoError(t, err)
	}
	q.Add(key("dirty"), why)
	for _, k := range []string{"ready", "ready too", "ready, the third"} {
		q.Add(key(k), why)
	}
	for _, k := range []string{"one", "two", "three", "four"} {
		q.AddAfter(key(k), time.Hour, why)
	}
	q.AddRateLimited(key("fails"), why)
	q.AddRateLimited(key("fails as well"), why)
	var got []string
	for _, line := range scrape(t, r) {
		if strings.HasPrefix(line, "workqueue_keys") || strings.HasPrefix(line, "workqueue_depth") {
			got = append(got, line)
		}
	}
	want := []string{
		`workqueue_depth{name="q"} 4`,
		`workqueue_keys{name="q",state="backing_off"} 2`,
		`workqueue_keys{name="q",state="dirty"} 1`,
		`workqueue_keys{name="q",state="processing"} 1`,
		`workqueue_keys{name="q",state="ready"} 3`,
		`workqueue_keys{name="q",state="waiting"} 4`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("scraped\n\t%s\nwant\n\t%s", strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}
