package crds

// TaskRunReason is a reason of the Succeeded condition. The values match Tekton's, because scripts
// and dashboards compare them.
type TaskRunReason string

// These reasons apply while the run is in progress (Succeeded is Unknown).
const (
	TaskRunReasonStarted TaskRunReason = "Started"
	// TaskRunReasonPending means that the pod exists but has not started.
	TaskRunReasonPending     TaskRunReason = "Pending"
	TaskRunReasonRunning     TaskRunReason = "Running"
	TaskRunReasonToBeRetried TaskRunReason = "ToBeRetried"
	// TaskRunReasonSpecPending means that spec.status keeps the run from starting.
	TaskRunReasonSpecPending            TaskRunReason = "TaskRunPending"
	TaskRunReasonResolvingTaskRef       TaskRunReason = "ResolvingTaskRef"
	TaskRunReasonResolvingStepActionRef TaskRunReason = "ResolvingStepActionRef"
	TaskRunReasonExceededResourceQuota  TaskRunReason = "ExceededResourceQuota"
	TaskRunReasonExceededNodeResources  TaskRunReason = "ExceededNodeResources"
	// TaskRunReasonPullImageFailed means that the kubelet is retrying an image pull.
	TaskRunReasonPullImageFailed TaskRunReason = "PullImageFailed"
	// TaskRunReasonCreateContainerConfigError means that the kubelet cannot configure a container.
	// The run fails if the error persists.
	TaskRunReasonCreateContainerConfigError TaskRunReason = "CreateContainerConfigError"
)

// This reason applies to a successful run (Succeeded is True).
const (
	TaskRunReasonSuccessful TaskRunReason = "Succeeded"
)

// These reasons apply to a failed run (Succeeded is False).
const (
	TaskRunReasonFailed    TaskRunReason = "Failed"
	TaskRunReasonCancelled TaskRunReason = "TaskRunCancelled"
	TaskRunReasonTimedOut  TaskRunReason = "TaskRunTimeout"
	// TaskRunReasonImagePullFailed means that an image pull failed permanently.
	TaskRunReasonImagePullFailed    TaskRunReason = "TaskRunImagePullFailed"
	TaskRunReasonPodCreationFailed  TaskRunReason = "PodCreationFailed"
	TaskRunReasonPodAdmissionFailed TaskRunReason = "PodAdmissionFailed"
	TaskRunReasonPodEvicted         TaskRunReason = "PodEvicted"
	// TaskRunReasonPodDeleted means that the pod was deleted after a step started. Millrace fails
	// the run, whereas Tekton would rerun the steps.
	TaskRunReasonPodDeleted TaskRunReason = "PodDeleted"
	// TaskRunReasonClaimLost means that a workspace's PVC was deleted. Millrace fails the run,
	// whereas Tekton would continue with an empty PVC.
	TaskRunReasonClaimLost           TaskRunReason = "WorkspaceClaimLost"
	TaskRunReasonStepOOM             TaskRunReason = "StepOOM"
	TaskRunReasonStepFailed          TaskRunReason = "StepFailed"
	TaskRunReasonSidecarOOM          TaskRunReason = "SidecarOOM"
	TaskRunReasonSidecarFailed       TaskRunReason = "SidecarFailed"
	TaskRunReasonInitContainerOOM    TaskRunReason = "InitContainerOOM"
	TaskRunReasonInitContainerFailed TaskRunReason = "InitContainerFailed"
	TaskRunReasonStopSidecarFailed   TaskRunReason = "TaskRunStopSidecarFailed"
	TaskRunReasonFailedResolution    TaskRunReason = "TaskRunResolutionFailed"
	// TaskRunReasonFailedValidation means that the run is invalid or does not match its task.
	TaskRunReasonFailedValidation TaskRunReason = "TaskRunValidationFailed"
	// TaskRunReasonTaskFailedValidation means that the task itself is invalid.
	TaskRunReasonTaskFailedValidation TaskRunReason = "TaskValidationFailed"
	TaskRunReasonInvalidParamValue    TaskRunReason = "InvalidParamValue"
	// TaskRunReasonInvalidResult means that a result does not have its declared type.
	TaskRunReasonInvalidResult                TaskRunReason = "InvalidResult"
	TaskRunReasonResultLargerThanAllowedLimit TaskRunReason = "TaskRunResultLargerThanAllowedLimit"
	TaskRunReasonResourceVerificationFailed   TaskRunReason = "ResourceVerificationFailed"
	// TaskRunReasonFailureIgnored means that the run failed but its pipeline continues.
	TaskRunReasonFailureIgnored            TaskRunReason = "FailureIgnored"
	TaskRunReasonCouldntCreateWorkspacePVC TaskRunReason = "CouldntCreateWorkspacePVC"
	// TaskRunReasonWorkspacePullFailed means that no step ran, because the files of earlier tasks conflict, are lost or cannot be read from the registry.
	TaskRunReasonWorkspacePullFailed TaskRunReason = "WorkspacePullFailed"
	// TaskRunReasonWorkspacePushFailed means that the steps succeeded, but their files did not reach the registry.
	TaskRunReasonWorkspacePushFailed TaskRunReason = "WorkspacePushFailed"
)

// String implements fmt.Stringer.
func (r TaskRunReason) String() string { return string(r) }
