package planner

import (
	"fmt"
	"time"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun/status"
)

// maxStopWait is how long a retry waits for the failed attempt's pod to stop.
const maxStopWait = time.Hour

// podCollected says what a run waits for after its pod's Node was deleted. The pod garbage collector gives the Node 40 s
// to return and checks every 20 s, which adds up to a minute.
const podCollected = "Kubernetes removes the pod, which takes about a minute"

// NodeProblem describes the node of the run's pod if that node is not ready, and otherwise returns "".
func (o *Observation) NodeProblem() string {
	if !o.PodMayRunSteps() {
		return ""
	}
	return status.NodeProblem(o.Pod, o.NodeState)
}

// PodMayRunSteps reports whether the attempt's pod may be running steps. A pod whose owner reference was removed still counts.
func (o *Observation) PodMayRunSteps() bool {
	hasPod := o.Pod != nil && (o.OwnsPod() || o.Pod.Labels[crds.LabelTaskRunUID] == string(o.Run.UID))
	return hasPod && status.MayRunSteps(o.Pod)
}

// withNodeProblem replaces the condition's message if the pod's node is not ready. It keeps the reason, because clients
// use the reason to decide which actions to offer. The message must start with the problem, a runmessage.AboutNode.
func (o *Observation) withNodeProblem(condition crds.Condition) crds.Condition {
	if problem := o.NodeProblem(); problem != "" {
		until := "the node is ready, deleted or tainted out-of-service"
		if o.NodeState == placement.NodeMissing {
			until = podCollected
		}
		condition.Message = fmt.Sprintf("%s, and pod %q may still be running there; waiting until %s", problem, o.Pod.Name, until)
	}
	return condition
}

// awaitPodStop delays a retry while the failed attempt's pod may still run, so that two attempts never overlap. The
// failed attempt is the last element of attempts. runStatus has not been reset for the retry yet.
func awaitPodStop(pl *Planner, runStatus crds.TaskRunStatus, attempts []crds.TaskRunStatus) Plan {
	failed := attempts[len(attempts)-1]
	condition, _ := failed.Conditions.Get(crds.ConditionSucceeded)
	remaining := failed.CompletionTime.Add(maxStopWait).Sub(pl.Clock.Now)
	if remaining <= 0 {
		condition.Message += fmt.Sprintf("; not retried: after %s, node %q has not confirmed that pod %q stopped",
			maxStopWait, pl.Pod.Spec.NodeName, pl.Pod.Name)
		return pl.CompleteRun(runStatus, condition)
	}
	p := pl.PatchStatus("the retry waits for the previous pod to stop", pl.WithCondition(runStatus, retryPolicyOf(&pl.Observation).toBeRetried(attempts)))
	p.Requeue = pl.CapDelayIfPodUncached(remaining)
	return p
}
