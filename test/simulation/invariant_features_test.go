package simulation

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// groupTraces tests the rule that a queued run may wait for another run's remote Task only if that run is older and could join the same
// concurrency group.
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

// startsAfter creates two TaskRuns: one queued in the concurrency group "ours", and one resolving a remote Task. It patches the resolving run and
// then starts the queued run. The offset and group arguments set the resolving run's relative creation time and its concurrency group.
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
