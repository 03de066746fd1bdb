package simulation

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// groupTraces holds test cases in which a run queued in a concurrency group starts just after an update to a run that awaits remote resolution.
var groupTraces = map[string][]tracePair{
	"I18": {
		{startsAfter(older, "", resolved), startsAfter(newer, "", resolved)},
		{startsAfter(older, "ours", resolved), startsAfter(older, "another", resolved)},
		{startsAfter(older, "", `{"metadata":{"labels":{"millrace.dev/queue":"1"}}}`), startsAfter(older, "", `{"metadata":{"labels":{"team":"1"}}}`)},
	},
}

const (
	older, newer = -time.Minute, time.Minute
	resolved     = `{"status":{"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running"}]}}`
)

// startsAfter queues a run in the concurrency group "ours", applies patch to a second run that awaits remote resolution, and starts the first. offset
// is the second run's creation time relative to the first, and group is its concurrency group, if any.
func startsAfter(offset time.Duration, group, patch string) func(*fixture) {
	return func(l *fixture) {
		l.Helper()
		create := func(name, group, reason string) types.NamespacedName {
			meta := metav1.ObjectMeta{Namespace: "blue", Name: name, Annotations: map[string]string{crds.AnnotationConcurrencyGroup: group}}
			key := l.must(l.server.Actor("user").Create("taskruns", &crds.TaskRun{ObjectMeta: meta})).Key()
			l.must(l.server.Actor(leader).Patch("taskruns", "status", key, fmt.Sprintf(`{"status":{"conditions":%s}}`, text(conditions("Unknown", reason)))))
			return key
		}
		create(aRun.Name, "ours", crds.ReasonQueued)
		l.server.SetClock(offset)
		resolving, subresource := create("resolving", group, "ResolvingTaskRef"), ""
		if patch == resolved {
			subresource = "status"
		}
		l.must(l.server.Actor(leader).Patch("taskruns", subresource, resolving, patch))
		l.status(`{"taskSpec":{"steps":[{"image":"a"}]},"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running"}]}`)
	}
}
