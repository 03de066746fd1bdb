package plan

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/retrymemory"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/taskrun/internal/status"
)

// withPodMemory records the memory of the pod's steps, if the run has or had crds.AnnotationRetryMemory.
func withPodMemory(o *Observation, runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	steps := retrymemory.Of(runStatus)
	if _, ok := o.Run.Annotations[crds.AnnotationRetryMemory]; !ok && steps == nil {
		return runStatus
	}
	return steps.WithPod(o.Pod, layout.IsStep).StoredIn(runStatus)
}

// withKilledSteps marks the steps of a completed pod that need more memory, and adds their limits to the attempt's message.
func withKilledSteps(o *Observation, runStatus crds.TaskRunStatus, condition crds.Condition) (crds.TaskRunStatus, crds.Condition) {
	value, ok := o.Run.Annotations[crds.AnnotationRetryMemory]
	if !ok || condition.Status != corev1.ConditionFalse {
		return runStatus, condition
	}
	cause, steps := retryPolicyOf(o).cause(condition), retrymemory.Of(runStatus)
	if cause.Evicted {
		return runStatus, condition
	}
	// SidecarOOM is also the reason if both a sidecar and a step were killed.
	if cause.Reason == crds.TaskRunReasonStepOOM || cause.Reason == crds.TaskRunReasonSidecarOOM {
		steps = steps.WithKills(runStatus.Steps)
	}
	if container := status.UnexplainedKill(o.Pod); container != "" {
		steps = steps.WithProbableKill(container)
	}
	return steps.StoredIn(runStatus), status.Failed(crds.TaskRunReason(condition.Reason), condition.Message+steps.ExplainKills(value, o.Run.IsRetriable()))
}

// withRaisedMemory raises the memory of the steps that were killed in the previous attempt.
func withRaisedMemory(o *Observation, runStatus crds.TaskRunStatus) crds.TaskRunStatus {
	steps := retrymemory.Of(runStatus)
	if steps == nil {
		return runStatus
	}
	policy, _ := retrymemory.Parse(o.Run.Annotations[crds.AnnotationRetryMemory]) // withKilledSteps has reported an invalid value
	return steps.Raised(policy, o.LimitRanges).StoredIn(runStatus)
}

// fitMemoryOrHandleRejection lowers raised memory that the namespace can never admit. It passes any other rejection on to
// handlePodRejection, with a note about the raise.
func fitMemoryOrHandleRejection(pl planner, runStatus crds.TaskRunStatus) Plan {
	steps, attempt := retrymemory.Of(runStatus), len(runStatus.RetriesStatus)
	if steps == nil || attempt == 0 {
		return pl.handlePodRejection(runStatus)
	}
	fitted, ok := steps.Fitted(retrymemory.Of(runStatus.RetriesStatus[attempt-1]), pl.CreateErr.Error(), func(memory retrymemory.Steps) []corev1.Container {
		built, _ := pod.Build(podInput(&pl, memory.StoredIn(runStatus))) // cannot fail: this reconcile has built the rejected pod
		if built.Pod == nil {
			return nil
		}
		return built.Pod.Spec.Containers
	})
	if !ok {
		pl.CreateErr = fmt.Errorf("%w%s", pl.CreateErr, steps.ExplainRaises())
		return pl.handlePodRejection(runStatus)
	}
	p := pl.patchStatus("the namespace does not admit the raised memory", fitted.StoredIn(runStatus))
	p.Requeue = time.Millisecond
	return p
}
