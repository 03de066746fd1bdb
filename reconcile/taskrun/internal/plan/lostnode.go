package plan

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/status"
)

// maxStopWait is how long a retry waits for the failed attempt's pod to stop.
const maxStopWait = time.Hour

// podCollected says what a run waits for after its pod's Node was deleted. The pod garbage collector gives the Node 40 s
// to return and checks every 20 s, which adds up to a minute.
const podCollected = "Kubernetes removes the pod, which takes about a minute"

// nodeProblem describes the node of the run's pod if that node is not ready, and otherwise returns "".
func (o *Observation) nodeProblem() string {
	if !o.podMayRunSteps() {
		return ""
	}
	return status.NodeProblem(o.Pod, o.NodeState)
}

// podMayRunSteps reports whether the attempt's pod may be running steps. A pod whose owner reference was removed still counts.
func (o *Observation) podMayRunSteps() bool {
	return o.Pod != nil && (o.OwnsPod() || o.Pod.Labels[layout.LabelTaskRunUID] == string(o.Run.UID)) && status.MayRunSteps(o.Pod)
}

// withNodeProblem replaces the condition's message if the pod's node is not ready. It keeps the reason, because clients
// use the reason to decide which actions to offer. The command "millrace describe" depends on how the message starts.
func (o *Observation) withNodeProblem(condition crds.Condition) crds.Condition {
	if problem := o.nodeProblem(); problem != "" {
		until := "the node is ready, deleted or tainted out-of-service"
		if o.NodeState == pure.NodeMissing {
			until = podCollected
		}
		condition.Message = fmt.Sprintf("%s, and pod %q may still be running there; waiting until %s", problem, o.Pod.Name, until)
	}
	return condition
}

// awaitPodStop delays a retry while the failed attempt's pod may still run, so that two attempts never overlap. The
// failed attempt is the last element of attempts. runStatus has not been reset for the retry yet.
func awaitPodStop(pl *planner, runStatus crds.TaskRunStatus, attempts []crds.TaskRunStatus) Plan {
	failed := attempts[len(attempts)-1]
	condition, _ := failed.Conditions.Get(crds.ConditionSucceeded)
	remaining := failed.CompletionTime.Add(maxStopWait).Sub(pl.clock.now)
	if remaining <= 0 {
		condition.Message += fmt.Sprintf("; not retried: after %s, node %q has not confirmed that pod %q stopped",
			maxStopWait, pl.Pod.Spec.NodeName, pl.Pod.Name)
		return pl.completeRun(runStatus, condition)
	}
	p := pl.patchStatus("the retry waits for the previous pod to stop", pl.withCondition(runStatus, retryPolicyOf(&pl.Observation).toBeRetried(attempts)))
	p.Requeue = pl.capDelayIfPodUncached(remaining)
	return p
}
