package crds

// AnnotationAutoCleanupPVC set to "true" on a PipelineRun deletes the PVCs of its
// volumeClaimTemplates when it completes.
const AnnotationAutoCleanupPVC = "tekton.dev/auto-cleanup-pvc"

// These annotations put a run into a concurrency group. A run inherits them from its
// Task or Pipeline.
const (
	AnnotationConcurrencyPrefix = "millrace.dev/concurrency"
	AnnotationConcurrencyGroup  = AnnotationConcurrencyPrefix + "-group"
	AnnotationConcurrencyLimit  = AnnotationConcurrencyPrefix + "-limit"
	AnnotationConcurrencyPolicy = AnnotationConcurrencyPrefix + "-policy"
)

const (
	ConcurrencyQueue  = "queue"
	ConcurrencyCancel = "cancel-in-progress"
)

// ReasonQueued is the reason of a TaskRun or PipelineRun that waits in a concurrency group.
const ReasonQueued = "Queued"

// AnnotationRerunOf on a new PipelineRun names a completed PipelineRun in the same
// namespace whose succeeded tasks it reuses.
const AnnotationRerunOf = "millrace.dev/rerun-of"

// AnnotationReuseRequest records which run requested a rerun. The controller sets it to RUN/SOURCE,
// where RUN is the new run's name and SOURCE is the value of AnnotationRerunOf. A copy of the run
// under another name therefore reuses no tasks.
const AnnotationReuseRequest = "millrace.dev/reuse-request"

// PipelineRunReasonRerunUnavailable means that the run named by AnnotationRerunOf, or one of its
// children or PVCs, cannot be reused.
const PipelineRunReasonRerunUnavailable PipelineRunReason = "RerunUnavailable"

// AnnotationPrestart set to "true" on a Pipeline or PipelineRun creates each task's pod while the
// task's predecessors run.
const AnnotationPrestart = "millrace.dev/prestart"

// LabelWaiting is "true" on a prestarted pod until its TaskRun adopts it.
const LabelWaiting = "millrace.dev/waiting"

// AnnotationReady on a TaskRun's pod lets the first step start. Any value but "" counts.
const (
	AnnotationReady = "tekton.dev/ready"
	ReadyValue      = "READY"
)

// AnnotationNoSidecars is "true" on a pod that was created with AnnotationReady, because it has
// no sidecar. It is "false" if admission injected one, so the pod was created again without it.
const AnnotationNoSidecars = "millrace.dev/no-sidecars"

// PolicySidecars names the ValidatingAdmissionPolicy, and its binding, that rejects a pod that has a
// sidecar although AnnotationNoSidecars is "true".
const PolicySidecars = "millrace-sidecars"
