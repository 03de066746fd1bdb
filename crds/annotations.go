package crds

// AnnotationAutoCleanupPVC set to "true" on a PipelineRun deletes the PVCs of its
// volumeClaimTemplates when it completes.
const AnnotationAutoCleanupPVC = "tekton.dev/auto-cleanup-pvc"

const (
	ConcurrencyQueue  = "queue"
	ConcurrencyCancel = "cancel-in-progress"
)

// ReasonQueued is the reason of a TaskRun or PipelineRun that waits in a concurrency group.
const ReasonQueued = "Queued"

// ReasonRestored is the reason of a TaskRun or PipelineRun that was restored from a backup, and so does not execute.
const ReasonRestored = "Restored"

// SkipFinallyOfNewRun replaces the UID in AnnotationSkipFinally if a run is created as cancelled, when it has no UID yet.
const SkipFinallyOfNewRun = "new"

// PipelineRunReasonRerunUnavailable means that the run named by AnnotationRerunOf, or one of its
// children or PVCs, cannot be reused.
const PipelineRunReasonRerunUnavailable PipelineRunReason = "RerunUnavailable"

// AnnotationReady on a TaskRun's pod lets the first step start. Any value but "" counts.
const (
	AnnotationReady = "tekton.dev/ready"
	ReadyValue      = "READY"
)

// PolicySidecars names the ValidatingAdmissionPolicy, and its binding, that rejects a pod that has a
// sidecar although AnnotationNoSidecars is "true".
const PolicySidecars = "millrace-sidecars"
