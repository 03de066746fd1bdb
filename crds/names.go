package crds

import "strings"

// Group, Version and APIVersion identify the API of most kinds in this package.
const (
	Group      = "tekton.dev"
	Version    = "v1"
	APIVersion = Group + "/" + Version
)

// VersionStepActions is the API version in which Millrace reads StepActions. They are stored as v1, which has the same fields,
// but a Tekton before v1.20 does not serve that version during a migration.
const VersionStepActions = "v1beta1"

// These constants identify the API of CustomRuns.
const (
	VersionCustomRuns    = "v1beta1"
	APIVersionCustomRuns = Group + "/" + VersionCustomRuns
)

// These constants identify the API of ResolutionRequests.
const (
	GroupResolution      = "resolution.tekton.dev"
	VersionResolution    = "v1beta1"
	APIVersionResolution = GroupResolution + "/" + VersionResolution
)

const (
	KindTask              = "Task"
	KindTaskRun           = "TaskRun"
	KindPipeline          = "Pipeline"
	KindPipelineRun       = "PipelineRun"
	KindCustomRun         = "CustomRun"
	KindStepAction        = "StepAction"
	KindResolutionRequest = "ResolutionRequest"
)

// These are the resource names used in API URLs.
const (
	ResourceTasks              = "tasks"
	ResourceTaskRuns           = "taskruns"
	ResourcePipelines          = "pipelines"
	ResourcePipelineRuns       = "pipelineruns"
	ResourceCustomRuns         = "customruns"
	ResourceStepActions        = "stepactions"
	ResourceResolutionRequests = "resolutionrequests"
)

// ManagedBy is the spec.managedBy value that selects this controller. An empty value does too.
const ManagedBy = "tekton.dev/pipeline"

// IsGroup reports whether apiVersion is empty or in the tekton.dev group.
func IsGroup(apiVersion string) bool {
	group, _, _ := strings.Cut(apiVersion, "/")
	return apiVersion == "" || group == Group
}

// ResolverCluster is the built-in resolver, which needs no configuration.
const ResolverCluster = "cluster"

// Tekton puts these labels on child runs and pods, and so does Millrace. tkn, the Dashboard and Tekton Results depend on them.
const (
	LabelTask           = "tekton.dev/task"           // the name of a TaskRun's Task
	LabelTaskRun        = "tekton.dev/taskRun"        // the name of a pod's TaskRun
	LabelTaskRunUID     = "tekton.dev/taskRunUID"     // the UID of that TaskRun
	LabelPipeline       = "tekton.dev/pipeline"       // the name of a PipelineRun's Pipeline
	LabelPipelineRun    = "tekton.dev/pipelineRun"    // the name of the PipelineRun that created a run
	LabelPipelineRunUID = "tekton.dev/pipelineRunUID" // the UID of that PipelineRun
	LabelPipelineTask   = "tekton.dev/pipelineTask"   // the pipeline task that a child run executes
	LabelMemberOf       = "tekton.dev/memberOf"       // the list that has that pipeline task: "tasks" or "finally"
)

// LabelResolver names the resolver that handles a ResolutionRequest.
const LabelResolver = "resolution.tekton.dev/type"

// AnnotationRelease holds the version of the controller that runs a TaskRun.
const AnnotationRelease = "pipeline.tekton.dev/release"

// IsReservedAnnotation reports whether an annotation belongs to Tekton Chains. Such annotations can
// mark a run as signed, so admission removes them from new runs. A run still inherits them from its
// Task or Pipeline.
func IsReservedAnnotation(name string) bool {
	return strings.HasPrefix(name, "chains.tekton.dev/")
}
