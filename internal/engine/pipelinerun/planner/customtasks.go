package planner

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/dag"
)

// A custom task's controller may ignore cancellation. A run that fails fast or is gracefully cancelled therefore waits only for a
// grace period. It then treats the CustomRun as cancelled, but leaves the CustomRun's status to its controller.
const customTaskGracePeriod = 20 * time.Second

func cancelsCustomRun(a Action) bool {
	cancel, ok := a.(CancelChild)
	return ok && cancel.Kind == crds.KindCustomRun
}

func isStoppingCustomRun(c *dag.Child) bool {
	return c.Kind == crds.KindCustomRun && c.Cancelled && !c.Done()
}

// customTaskGraceLeft returns the rest of the grace period, and whether that period has started.
func customTaskGraceLeft(run *crds.PipelineRun, now time.Time) (left time.Duration, started bool) {
	stored := run.Status.Annotations[crds.StatusCustomTaskDeadline]
	if stored == "" {
		return 0, false
	}
	deadline, err := time.Parse(time.RFC3339, stored)
	return max(0, deadline.Sub(now)), err == nil
}

// unstoredCustomTaskDeadline returns the status annotation that starts the grace period, or nil if none is due.
func unstoredCustomTaskDeadline(d *dag.DAG, children []*dag.Child, now time.Time) map[string]string {
	_, started := customTaskGraceLeft(d.Scope.Run, now)
	cancelsTasks := d.FailedFirst != "" || d.Scope.Run.IsGracefullyCancelled()
	if started || !cancelsTasks || !slices.ContainsFunc(children, isStoppingCustomRun) {
		return nil
	}
	return map[string]string{crds.StatusCustomTaskDeadline: now.Add(customTaskGracePeriod).UTC().Format(time.RFC3339)}
}

func hasOverdueCustomRuns(o *Observation, now time.Time) bool {
	left, started := customTaskGraceLeft(o.Run, now)
	return started && left == 0 && slices.ContainsFunc(o.Children, isStoppingCustomRun)
}

// withCustomRunsStopped returns a copy of children in which every cancelled CustomRun has completed.
func withCustomRunsStopped(children []*dag.Child) []*dag.Child {
	children = slices.Clone(children)
	for i, c := range children {
		if isStoppingCustomRun(c) {
			stopped := *c
			stopped.Status, stopped.Reason = corev1.ConditionFalse, dag.ReasonCustomRunCancelled
			children[i] = &stopped
		}
	}
	return children
}
