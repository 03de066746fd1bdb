package simulation

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// groupTraces are traces in which a queued run starts just after a write to a resolving run.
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

// startsAfter queues a run in the group "ours", patches a resolving run, and starts the queued run.
// The resolving run was created at the offset from the queued one, and may name a group.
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
