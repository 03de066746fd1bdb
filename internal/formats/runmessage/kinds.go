package runmessage

import "millrace/crds"

// Why a TaskRun waits. These start the message of its condition.
const (
	// PodPending is Tekton's whole message for a pod that gives no reason. Compare a message with it; [Parse] does not return it.
	PodPending = "Pending"
	// PodConditionUnmet takes the type, status and message of a pending pod's condition. The wording is Tekton's.
	PodConditionUnmet Kind = "pod status %q:%q; message: %q"
	// AboutNode takes the name of a node that is not ready, has rejected the pod or has yet to report on it, and the rest of the sentence.
	AboutNode Kind = "node %q %s"
	// AwaitsInjectedSidecar takes the sidecar's container. A run that is stopped meanwhile has it on a later line of its message.
	// The pod is then gone, so nothing else shows that no step has run.
	AwaitsInjectedSidecar Kind = "no step has started, because the injected sidecar %q"
	// TransferRetrying takes the container that pulls or pushes workspace files, and its last error.
	TransferRetrying Kind = "%q is retrying after an error: %s"
	// SavingFiles takes the message with which the attempt will fail.
	SavingFiles Kind = "saving the workspace files of the stopped attempt: %s"
	// CreateRetried takes the kind of object that the API server rejected, and the error.
	CreateRetried Kind = "%s creation was rejected and will be retried: %s"
	// createRetriedUntil is CreateRetried with a deadline; see [CreateRetriedUntil].
	createRetriedUntil Kind = "%s creation was rejected and will be retried until %s: %s"
)

// Why a TaskRun failed. These start the message of its condition, in Tekton's wording. The condition's reason is not enough,
// because "onError: continue" overwrites it.
const (
	// Cancelled takes the name of the TaskRun.
	Cancelled Kind = "TaskRun %q was cancelled"
	// TimedOut takes the name of the TaskRun and its timeout. The timeout of a step is reported in other words.
	TimedOut Kind = "TaskRun %q failed to finish within %q"
	// Exited takes the name of a container and its exit code.
	Exited Kind = "%q exited with code %d"
	// InitContainerFailed takes the container's own message, which is normally of the kind Exited.
	InitContainerFailed Kind = "init container failed, %s"
	// PullFailed takes the container's role ([RoleStep], "sidecar" or "init container"), its name, the TaskRun's name and the image.
	PullFailed Kind = "the %s %q in TaskRun %q failed to pull the image %q"
	// StartFailed takes the container's role, its name and the TaskRun's name.
	StartFailed Kind = "the %s %q in TaskRun %q failed to start"
	// ConfigInvalid takes the container's role, its name and the kubelet's message.
	ConfigInvalid Kind = tektonConfigInvalid + ": %s %q: %s"
	// tektonConfigInvalid is what Tekton stores in place of ConfigInvalid.
	tektonConfigInvalid Kind = "Failed to create pod due to config error"
)

// RoleStep is the role of a step's container in PullFailed, StartFailed and ConfigInvalid.
const RoleStep = "step"

// Why a PipelineRun cancelled a child. The child's status message is its kind, a space and one of these.
// The condition of a cancelled TaskRun quotes that message, so use [Kind.In] to find them.
const (
	// ParentCancelled has Tekton's wording.
	ParentCancelled Kind = cancelled + "as the PipelineRun it belongs to has been cancelled."
	// ParentTimedOut has Tekton's wording. Package crds declares its end, because [crds.CancelledByTimeout] is public.
	ParentTimedOut Kind = cancelled + crds.TimedOutSuffix
	// SiblingFailed takes the task that made the PipelineRun fail fast.
	SiblingFailed Kind = cancelled + "as task %q failed (" + crds.AnnotationFailFast + ")."

	cancelled = "cancelled "
)

// Why the controller stopped a run of any kind. These start its status message or the message of its condition.
const (
	// Superseded takes the newer run and the concurrency group.
	Superseded Kind = "Superseded by %q in concurrency group %q."
	// Restored takes the name of the Velero restore.
	Restored Kind = "the Velero restore %q created this run from a backup"
)

// Why a run waits in a concurrency group.
const (
	// Deadlock starts the message, and takes the description of the cycle.
	Deadlock Kind = "Deadlock: %s"
	// HeldWhenQueued follows the list of slot holders in a message that is not kept up to date. Use [Kind.In] to find it.
	HeldWhenQueued Kind = " when this run was queued"
)

// How a PipelineRun's tasks ended. These start its final message, in Tekton's wording; see [TaskCounts].
const (
	tasksCompleted            Kind = "Tasks Completed: %d (Failed: %d, Cancelled %d), Skipped: %d"
	tasksCompletedWithIgnored Kind = "Tasks Completed: %d (Failed: %d (Ignored: %d), Cancelled %d), Skipped: %d"
)

// Remarks that may follow the [TaskCounts], and do not put them in doubt.
const (
	// FailedFast takes the task that failed first.
	FailedFast Kind = "; fail-fast: task %q failed first"
	// FinallyTimedOut takes the value of timeouts.finally.
	FinallyTimedOut Kind = "; timeouts.finally: finally tasks failed to finish within %q"
	// ReusedTasks takes the earlier PipelineRun and the list of tasks that a rerun took from it.
	ReusedTasks Kind = "; reused from PipelineRun %q: %s"
	// ReusedNothing takes the reason why a rerun ran every task.
	ReusedNothing Kind = "; reused nothing: %s"
	// RepeatedTasks takes the list of tasks that a rerun ran again although they had succeeded.
	RepeatedTasks Kind = "; repeated after success: %s"
)

// SkippedForReuse is the reason of a reused task in status.skippedTasks. It takes the PipelineRun that has the task's logs.
const SkippedForReuse Kind = "Reused from PipelineRun %s"

// leadingKinds returns the kinds that [Parse] tries, in order. A kind that starts with %s comes last, because it matches the most.
func leadingKinds() []Kind {
	return []Kind{
		PodConditionUnmet, AboutNode, AwaitsInjectedSidecar, TransferRetrying, SavingFiles,
		Cancelled, TimedOut, Exited, InitContainerFailed, PullFailed, StartFailed, ConfigInvalid, tektonConfigInvalid,
		Superseded, Restored, Deadlock, tasksCompleted, tasksCompletedWithIgnored, SkippedForReuse,
		CreateRetried, createRetriedUntil,
	}
}
