package simulation

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// reportWait is how long after a deadline the controller must wait for a kubelet's report.
const reportWait = 10 * time.Minute

// succeededLate reports whether a pod's steps succeeded after a deadline. The node's clock must agree, because the controller has no other.
func (p *Pod) succeededLate(deadline time.Time) bool {
	return !p.succeeded.Before(deadline) && !stepsSucceededAt(p.last).Before(deadline)
}

// succeededInTime is like succeededLate. The report must also have arrived within reportWait, and only the controller may have deleted the pod.
func (p *Pod) succeededInTime(deadline time.Time) bool {
	reported := !p.reportedSuccess.IsZero() && p.reportedSuccess.Sub(deadline) < reportWait && (p.deletedBy == "" || isController(p.deletedBy))
	return reported && !p.succeeded.IsZero() && p.succeeded.Before(deadline) && stepsSucceededAt(p.last).Before(deadline)
}

// taskVerdictFollowsSteps checks invariant I30b for each attempt of a TaskRun: whether it times out depends on when its steps finished, and
// not on when the kubelet reported that or the controller looked.
func taskVerdictFollowsSteps(c checker) {
	c.onEnd(func() {
		for _, pod := range filtered(c.pods, func(pod *Pod) bool { return pod.run != nil && !pod.damaged && pod.run.attemptOf(pod) >= 0 }) {
			run := pod.run.taskRun()
			attempt := attemptsOf(run)[pod.run.attemptOf(pod)]
			if run.Spec.Timeout == nil || run.Spec.Timeout.Duration == 0 || attempt.StartTime == nil || pod.hasCaches() { // a restore extends the timeout
				continue
			}
			switch deadline, outcome := attempt.StartTime.Add(run.Spec.Timeout.Duration), outcomeOf(conditionOf(attempt)); {
			case outcome == timedOut && pod.succeededInTime(deadline):
				c.reportf("%s timed out, although the steps of %s succeeded before the deadline", pod.run, pod)
			case outcome == succeeded && pod.succeededLate(deadline):
				c.reportf("%s succeeded, although the steps of %s finished after the deadline", pod.run, pod)
			}
		}
	})
}

// stepsSucceeded reports whether the steps of a child run succeeded on the wanted side of a deadline.
func (r *Run) stepsSucceeded(deadline time.Time, late bool) bool {
	if r.resource == "pipelineruns" {
		one := func(c *Run) bool { return c.stepsSucceeded(deadline, late) }
		return late && slices.ContainsFunc(r.children, one) || !late && r.startedAllTasks() && count(r.children, one) == len(r.children)
	}
	if len(r.Pods) == 0 || r.Deleted {
		return false
	}
	pod := r.Pods[len(r.Pods)-1]
	return late && pod.succeededLate(deadline) || !late && !pod.damaged && pod.succeededInTime(deadline)
}

// pipelineVerdictFollowsSteps checks invariant I30b for a PipelineRun.
func pipelineVerdictFollowsSteps(c checker) {
	c.onEnd(func() {
		for _, p := range filtered(c.PipelineRuns, func(p *Run) bool { return !p.Completed.IsZero() }) {
			allEarly := p.startedAllTasks()
			for _, child := range p.children {
				deadline, limited := p.deadlineOf(child.task)
				if limited && !p.state().failed && child.stepsSucceeded(deadline, true) {
					c.reportf("%s succeeded, although the steps of %s finished after the deadline", p, child)
				}
				allEarly = allEarly && limited && child.stepsSucceeded(deadline, false)
			}
			if allEarly && p.state().Reason == string(crds.PipelineRunReasonTimedOut) {
				c.reportf("%s timed out, although all of its steps succeeded before the deadline", p)
			}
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
