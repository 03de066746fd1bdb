package simulation

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// verdictFollowsSteps checks invariant I30b: whether a PipelineRun times out depends on when its steps finished, and not on when the controller looked.
// Steps count as early or late only if the node's clock and the arrival of the node's report agree, because either can be wrong.
func verdictFollowsSteps(c checker) {
	const reportWait = 2 * time.Minute // how long the controller must wait for a TaskRun that faults keep from completing
	reported := map[*Pod]time.Time{}
	c.onWrite("pods", func(e apiserver.Exchange) {
		if pod := c.podsByUID[e.After.GetUID()]; reported[pod].IsZero() && !stepsSucceededAt(pod.last).IsZero() {
			reported[pod] = e.At
		}
	})
	// finished reports whether a child's steps succeeded on the wanted side of the deadline.
	var finished func(child *Run, deadline time.Time, late bool) bool
	finished = func(child *Run, deadline time.Time, late bool) bool {
		if child.resource == "pipelineruns" {
			one := func(c *Run) bool { return finished(c, deadline, late) }
			return late && slices.ContainsFunc(child.children, one) || !late && child.startedAllTasks() && count(child.children, one) == len(child.children)
		}
		if len(child.Pods) == 0 {
			return false
		}
		pod := child.Pods[len(child.Pods)-1]
		at := stepsSucceededAt(pod.last)
		return !at.IsZero() && at.Before(deadline) != late && reported[pod].Before(deadline) != late
	}
	c.onPipelineRunCompleted(func(p *Run) {
		allEarly := p.startedAllTasks()
		for _, child := range p.children {
			deadline, limited := p.deadlineOf(child.task)
			if limited && !p.state().failed && finished(child, deadline, true) {
				c.reportf("%s succeeded, although the steps of %s finished after the deadline", p, child)
			}
			allEarly = allEarly && limited && finished(child, deadline, false) && (c.faultless || p.Completed.Sub(deadline) < reportWait)
		}
		if allEarly && !p.isDisturbed() && p.state().Reason == string(crds.PipelineRunReasonTimedOut) {
			c.reportf("%s timed out, although all of its steps succeeded before the deadline", p)
		}
	})
}

// stepsSucceededAt returns when the last container of a pod exited, by the node's clock. It returns zero unless all exited with 0.
func stepsSucceededAt(pod *corev1.Pod) (last time.Time) {
	for _, s := range pod.Status.ContainerStatuses {
		t := s.State.Terminated
		if t == nil || t.ExitCode != 0 {
			return time.Time{}
		}
		if strings.HasPrefix(s.Name, "step-") && t.FinishedAt.After(last) {
			last = t.FinishedAt.Time
		}
	}
	return last
}

// startedAllTasks reports whether every task of a PipelineRun is known to have all of its children.
func (r *Run) startedAllTasks() bool {
	counts := r.childCounts()
	return !slices.ContainsFunc(tasksOf(r.spec()), func(t crds.PipelineTask) bool {
		want := 1
		if t.Matrix != nil {
			for _, p := range t.Matrix.Params {
				want *= len(p.Value.ArrayVal) // zero if a result supplies the values
			}
		}
		return want == 0 || counts[t.Name] < want
	})
}

// deadlineOf returns the earliest deadline that the PipelineRun's spec sets for a task.
func (r *Run) deadlineOf(task string) (deadline time.Time, limited bool) {
	run := r.pipelineRun()
	limits := run.Spec.Timeouts
	if limits == nil {
		return deadline, false
	}
	consider := func(start *metav1.Time, limit *metav1.Duration) {
		if start != nil && limit != nil && limit.Duration > 0 && (!limited || start.Add(limit.Duration).Before(deadline)) {
			deadline, limited = start.Add(limit.Duration), true
		}
	}
	remainder := func(own, other *metav1.Duration) *metav1.Duration {
		if own == nil && other != nil && limits.Pipeline != nil {
			return duration(limits.Pipeline.Duration - other.Duration)
		}
		return own
	}
	consider(run.Status.StartTime, limits.Pipeline)
	if r.isFinally(task) {
		consider(run.Status.FinallyStartTime, remainder(limits.Finally, limits.Tasks))
	} else {
		consider(run.Status.StartTime, remainder(limits.Tasks, limits.Finally))
	}
	return deadline, limited
}
