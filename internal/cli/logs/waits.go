package logs

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/sleep"
)

// A Wait says what a run, or one of its descendants, is waiting for. See Config.Waits.
type Wait struct {
	Kind, Name string
	Task       string // the path of the task, such as deploy/test[os=linux]; empty for the top-level run
	Text       string
	// Cause identifies the wait, even if Text changes. Each cause is reported once for a run.
	Cause string
	// Patience is how long the wait must last before it is reported.
	Patience time.Duration
	// InCondition means that Text only repeats the run's condition.
	InCondition bool
}

// monitorWaits polls Config.Waits until ctx is done. A watch of the runs would not do, because many waits show only in a pod or its events.
func (p *logPrinter) monitorWaits(ctx context.Context) {
	type waitID struct{ kind, name, cause string }
	since, reported := map[waitID]time.Time{}, map[waitID]bool{}
	for delay := ShortWait; sleep.For(ctx, delay) == nil; {
		start, current := time.Now(), map[waitID]time.Time{}
		for _, w := range p.Waits(ctx) {
			// With Failed, nothing else follows the tasks of a running pipeline.
			if w.InCondition && (!p.Failed || w.Task == "") {
				continue
			}
			id := waitID{kind: w.Kind, name: w.Name, cause: w.Cause}
			if current[id] = since[id]; current[id].IsZero() {
				current[id] = start
			}
			p.explained.Store(w.Name, true)
			if !reported[id] && start.Sub(current[id]) >= w.Patience {
				reported[id] = true
				p.taskNames.LoadOrStore(w.Name, w.Task)
				p.reportWait(w.Kind, types.NamespacedName{Namespace: p.root.Namespace, Name: w.Name}, w.Text)
			}
		}
		for id := range since {
			if _, lasts := current[id]; !lasts && !reported[id] {
				p.explained.Delete(id.name)
			}
		}
		since, delay = current, max(ShortWait, 10*time.Since(start)) // a large run is read less often
	}
}

// reportCondition reports that a run waits with condition c. It leaves a routine wait to monitorWaits, if that knows more.
func (p *logPrinter) reportCondition(kind string, key types.NamespacedName, c crds.Condition) {
	if _, explained := p.explained.Load(key.Name); !explained || QuietPeriod(c) != RoutineWait {
		p.reportWait(kind, key, ConditionText(c, key.Namespace))
	}
}
