package crds

// PipelineRunReason is a reason of the Succeeded condition. The values match Tekton's, because
// scripts and dashboards compare them.
type PipelineRunReason string

// These reasons apply while the run is in progress (Succeeded is Unknown).
const (
	PipelineRunReasonStarted PipelineRunReason = "Started"
	PipelineRunReasonRunning PipelineRunReason = "Running"
	PipelineRunReasonPending PipelineRunReason = "PipelineRunPending"
	// PipelineRunReasonStopping means that a task failed and others are still running.
	PipelineRunReasonStopping                PipelineRunReason = "PipelineRunStopping"
	PipelineRunReasonCancelledRunningFinally PipelineRunReason = "CancelledRunningFinally"
	PipelineRunReasonStoppedRunningFinally   PipelineRunReason = "StoppedRunningFinally"
	PipelineRunReasonTimeoutRunningFinally   PipelineRunReason = "PipelineRunTimeoutRunningFinally"
	PipelineRunReasonResolvingPipelineRef    PipelineRunReason = "ResolvingPipelineRef"
	PipelineRunReasonResolvingTaskRef        PipelineRunReason = "ResolvingTaskRef"
)

// These reasons apply to a successful run (Succeeded is True).
const (
	PipelineRunReasonSuccessful PipelineRunReason = "Succeeded"
	// PipelineRunReasonCompleted means that the run succeeded but skipped some tasks.
	PipelineRunReasonCompleted PipelineRunReason = "Completed"
)

// These reasons apply to a failed run (Succeeded is False).
const (
	PipelineRunReasonFailed                          PipelineRunReason = "Failed"
	PipelineRunReasonCancelled                       PipelineRunReason = "Cancelled"
	PipelineRunReasonTimedOut                        PipelineRunReason = "PipelineRunTimeout"
	PipelineRunReasonCouldntGetPipeline              PipelineRunReason = "CouldntGetPipeline"
	PipelineRunReasonCouldntGetTask                  PipelineRunReason = "CouldntGetTask"
	PipelineRunReasonCouldntCancel                   PipelineRunReason = "PipelineRunCouldntCancel"
	PipelineRunReasonCouldntTimeOut                  PipelineRunReason = "PipelineRunCouldntTimeOut"
	PipelineRunReasonCreateRunFailed                 PipelineRunReason = "CreateRunFailed"
	PipelineRunReasonFailedValidation                PipelineRunReason = "PipelineValidationFailed"
	PipelineRunReasonInvalidGraph                    PipelineRunReason = "PipelineInvalidGraph"
	PipelineRunReasonInvalidWorkspaceBinding         PipelineRunReason = "InvalidWorkspaceBindings"
	PipelineRunReasonRequiredWorkspaceMarkedOptional PipelineRunReason = "RequiredWorkspaceMarkedOptional"
	PipelineRunReasonInvalidTaskRunSpec              PipelineRunReason = "InvalidTaskRunSpecs"
	PipelineRunReasonParameterMissing                PipelineRunReason = "ParameterMissing"
	PipelineRunReasonParameterTypeMismatch           PipelineRunReason = "ParameterTypeMismatch"
	PipelineRunReasonObjectParameterMissKeys         PipelineRunReason = "ObjectParameterMissKeys"
	PipelineRunReasonParamArrayIndexingInvalid       PipelineRunReason = "ParamArrayIndexingInvalid"
	PipelineRunReasonInvalidParamValue               PipelineRunReason = "InvalidParamValue"
	// PipelineRunReasonInvalidMatrixParameterTypes means that a matrix parameter has the wrong
	// type, or that a matrix has too many combinations.
	PipelineRunReasonInvalidMatrixParameterTypes    PipelineRunReason = "InvalidMatrixParameterTypes"
	PipelineRunReasonInvalidTaskResultReference     PipelineRunReason = "InvalidTaskResultReference"
	PipelineRunReasonInvalidPipelineResultReference PipelineRunReason = "InvalidPipelineResultReference"
	PipelineRunReasonCouldntGetPipelineResult       PipelineRunReason = "CouldntGetPipelineResult"
	PipelineRunReasonCELEvaluationFailed            PipelineRunReason = "CELEvaluationFailed"
	PipelineRunReasonResourceVerificationFailed     PipelineRunReason = "ResourceVerificationFailed"
	PipelineRunReasonCouldntCreateWorkspacePVC      PipelineRunReason = "CouldntCreateWorkspacePVC"
	// PipelineRunReasonWorkspaceFailed means that a task of a nested run could not pull or push its workspace files, or ran with incomplete files.
	PipelineRunReasonWorkspaceFailed PipelineRunReason = "WorkspaceFailed"
)

// String implements fmt.Stringer.
func (r PipelineRunReason) String() string { return string(r) }
