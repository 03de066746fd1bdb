// Package memory gives a step that ran out of memory more of it in the next attempt; see crds.AnnotationRetryMemory.
package memory

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/retrymemory"
)

// TaskRuns records each step's memory in the status, and raises it when an attempt starts after an OOM kill.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{Plan: planner.Feature{Start: raise, Progress: withPodMemory, Report: reportKills}, Pod: pod.Feature{Resize: resize}}
}

// withPodMemory records the memory of the pod's steps, if the run has or had crds.AnnotationRetryMemory.
func withPodMemory(pl *planner.Planner, runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	steps := retrymemory.Of(runStatus)
	if _, ok := pl.Run.Annotations[crds.AnnotationRetryMemory]; !ok && steps == nil {
		return runStatus
	}
	return steps.WithPod(pl.Pod, layout.IsStep).StoredIn(runStatus)
}

// reportKills marks the steps of a completed pod that need more memory, and adds their limits to the attempt's message.
func reportKills(pl *planner.Planner, out *planner.Outcome) {
	value, ok := pl.Run.Annotations[crds.AnnotationRetryMemory]
	if !ok || out.Condition.Status != corev1.ConditionFalse {
		return
	}
	cause, steps := pl.CauseOf(out.Condition), retrymemory.Of(out.Status)
	if cause.Evicted {
		return
	}
	// SidecarOOM is also the reason if both a sidecar and a step were killed.
	if cause.Reason == crds.TaskRunReasonStepOOM || cause.Reason == crds.TaskRunReasonSidecarOOM {
		steps = steps.WithKills(out.Status.Steps)
	}
	if container := status.UnexplainedKill(pl.Pod); container != "" {
		steps = steps.WithProbableKill(container)
	}
	out.Status = steps.StoredIn(out.Status)
	mayRetry := pl.Run.IsRetriable() && !pl.Run.IsCancelled()
	out.Condition = status.Failed(crds.TaskRunReason(out.Condition.Reason), out.Condition.Message+steps.ExplainKills(value, mayRetry))
}

// raise raises the memory of the steps that were killed in the previous attempt. If the namespace can never admit
// the raised memory, it lowers it again. Any other rejection gets a note about the raise.
func raise(pl *planner.Planner, next *crds.TaskRunStatus) (planner.Plan, bool) {
	if retrymemory.Of(*next) == nil {
		return planner.Plan{}, false
	}
	policy, _ := retrymemory.Parse(pl.Run.Annotations[crds.AnnotationRetryMemory]) // reportKills has reported an invalid value
	*next = retrymemory.Of(*next).Raised(policy, pl.LimitRanges).StoredIn(*next)
	steps, attempt := retrymemory.Of(*next), len(next.RetriesStatus)
	if pl.CreateErr == nil || steps == nil || attempt == 0 {
		return planner.Plan{}, false
	}
	fitted, ok := steps.Fitted(retrymemory.Of(next.RetriesStatus[attempt-1]), pl.CreateErr.Error(), func(memory retrymemory.Steps) []corev1.Container {
		built, _ := pod.Build(pl.PodInput(memory.StoredIn(*next))) // cannot fail: this reconcile has built the rejected pod
		if built.Pod == nil {
			return nil
		}
		return built.Pod.Spec.Containers
	})
	if !ok {
		pl.CreateErr = fmt.Errorf("%w%s", pl.CreateErr, steps.ExplainRaises())
		return planner.Plan{}, false
	}
	p := pl.PatchStatus("the namespace does not admit the raised memory", fitted.StoredIn(*next))
	p.Requeue = time.Millisecond
	return p, true
}

// resize gives steps their raised memory, as if the task had specified it.
func resize(d *pod.Draft) {
	const memory = corev1.ResourceMemory
	shares, steps := 1, retrymemory.Of(d.Status)
	if total := d.Run.Spec.ComputeResources; total != nil && (!total.Requests.Memory().IsZero() || !total.Limits.Memory().IsZero()) {
		shares = len(d.Steps) // the run's computeResources are divided among the steps
	}
	for i, step := range d.Steps {
		raised := steps[step.Name]
		if raised.RaisedFrom.IsZero() {
			continue
		}
		resources := &d.Steps[i].Resources
		request, requested := resources.Requests[memory]
		if _, limited := resources.Limits[memory]; !requested && !limited { // the API server applied both of a LimitRange's defaults
			request = pod.DefaultRequestPerStep(pod.ContainerLimits(d.LimitRanges), memory, 1)
			requested = !request.IsZero()
		}
		resources.Limits = pod.MergeResourceList(resources.Limits, corev1.ResourceList{memory: raised.Limit})
		if requested { // otherwise the API server defaults the request to the limit
			resources.Requests = pod.MergeResourceList(resources.Requests, corev1.ResourceList{memory: raised.RequestFor(request, shares, d.LimitRanges)})
		}
		d.Specified[i] = *resources
	}
}
