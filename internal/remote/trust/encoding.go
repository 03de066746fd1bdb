package trust

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// A signature covers JSON bytes, so field order and omitempty must match Tekton's Go types. The
// types below mirror Tekton's wherever package crds would encode differently. Each has the fields
// of both v1 and v1beta1.

type taskSpec struct {
	Resources    *resourceLists              `json:"resources,omitempty"`
	Params       crds.ParamSpecs             `json:"params,omitempty"`
	DisplayName  string                      `json:"displayName,omitempty"`
	Description  string                      `json:"description,omitempty"`
	Steps        []step                      `json:"steps,omitempty"`
	Volumes      []corev1.Volume             `json:"volumes,omitempty"`
	StepTemplate *stepTemplate               `json:"stepTemplate,omitempty"`
	Sidecars     []sidecar                   `json:"sidecars,omitempty"`
	Workspaces   []crds.WorkspaceDeclaration `json:"workspaces,omitempty"`
	Results      []crds.TaskResult           `json:"results,omitempty"`
	Artifacts    *crds.ArtifactDeclarations  `json:"artifacts,omitempty"`
}

type container struct {
	Image                    string                       `json:"image,omitempty"`
	Command                  []string                     `json:"command,omitempty"`
	Args                     []string                     `json:"args,omitempty"`
	WorkingDir               string                       `json:"workingDir,omitempty"`
	Ports                    []corev1.ContainerPort       `json:"ports,omitempty"`
	EnvFrom                  []corev1.EnvFromSource       `json:"envFrom,omitempty"`
	Env                      []corev1.EnvVar              `json:"env,omitempty"`
	Resources                *corev1.ResourceRequirements `json:"resources,omitempty"`
	ComputeResources         *corev1.ResourceRequirements `json:"computeResources,omitempty"`
	VolumeMounts             []corev1.VolumeMount         `json:"volumeMounts,omitempty"`
	VolumeDevices            []corev1.VolumeDevice        `json:"volumeDevices,omitempty"`
	LivenessProbe            *corev1.Probe                `json:"livenessProbe,omitempty"`
	ReadinessProbe           *corev1.Probe                `json:"readinessProbe,omitempty"`
	StartupProbe             *corev1.Probe                `json:"startupProbe,omitempty"`
	Lifecycle                *corev1.Lifecycle            `json:"lifecycle,omitempty"`
	TerminationMessagePath   string                       `json:"terminationMessagePath,omitempty"`
	TerminationMessagePolicy string                       `json:"terminationMessagePolicy,omitempty"`
	ImagePullPolicy          string                       `json:"imagePullPolicy,omitempty"`
	SecurityContext          *corev1.SecurityContext      `json:"securityContext,omitempty"`
	Stdin                    bool                         `json:"stdin,omitempty"`
	StdinOnce                bool                         `json:"stdinOnce,omitempty"`
	TTY                      bool                         `json:"tty,omitempty"`
}

type step struct {
	Name        string `json:"name"`
	DisplayName string `json:"displayName,omitempty"`
	container
	Script       string                 `json:"script,omitempty"`
	Timeout      *metav1.Duration       `json:"timeout,omitempty"`
	Workspaces   []workspaceUsage       `json:"workspaces,omitempty"`
	OnError      string                 `json:"onError,omitempty"`
	StdoutConfig *crds.StepOutputConfig `json:"stdoutConfig,omitempty"`
	StderrConfig *crds.StepOutputConfig `json:"stderrConfig,omitempty"`
	Ref          *crds.Ref              `json:"ref,omitempty"`
	Params       crds.Params            `json:"params,omitempty"`
	Results      []crds.StepResult      `json:"results,omitempty"`
	Artifacts    *crds.StepArtifacts    `json:"artifacts,omitempty"`
	When         crds.WhenExpressions   `json:"when,omitempty"`
}

type stepTemplate struct {
	Name string `json:"name,omitempty"`
	container
}

type sidecar struct {
	Name string `json:"name"`
	container
	Script        string           `json:"script,omitempty"`
	Workspaces    []workspaceUsage `json:"workspaces,omitempty"`
	RestartPolicy *string          `json:"restartPolicy,omitempty"`
}

type workspaceUsage struct {
	Name      string `json:"name"`
	MountPath string `json:"mountPath"`
}

type pipelineSpec struct {
	DisplayName string                              `json:"displayName,omitempty"`
	Description string                              `json:"description,omitempty"`
	Resources   []pipelineResource                  `json:"resources,omitempty"`
	Tasks       []pipelineTask                      `json:"tasks,omitempty"`
	Params      crds.ParamSpecs                     `json:"params,omitempty"`
	Workspaces  []crds.PipelineWorkspaceDeclaration `json:"workspaces,omitempty"`
	Results     []pipelineResult                    `json:"results,omitempty"`
	Artifacts   *crds.PipelineArtifacts             `json:"artifacts,omitempty"`
	Finally     []pipelineTask                      `json:"finally,omitempty"`
}

type pipelineTask struct {
	Name         string                              `json:"name,omitempty"`
	DisplayName  string                              `json:"displayName,omitempty"`
	Description  string                              `json:"description,omitempty"`
	TaskRef      *taskOrPipelineRef                  `json:"taskRef,omitempty"`
	TaskSpec     *embeddedTask                       `json:"taskSpec,omitempty"`
	When         crds.WhenExpressions                `json:"when,omitempty"`
	Retries      int                                 `json:"retries,omitempty"`
	RunAfter     []string                            `json:"runAfter,omitempty"`
	Resources    *resourceLists                      `json:"resources,omitempty"`
	Params       crds.Params                         `json:"params,omitempty"`
	Matrix       *crds.Matrix                        `json:"matrix,omitempty"`
	Artifacts    *crds.PipelineTaskArtifacts         `json:"artifacts,omitempty"`
	Workspaces   []crds.WorkspacePipelineTaskBinding `json:"workspaces,omitempty"`
	Timeout      *metav1.Duration                    `json:"timeout,omitempty"`
	PipelineRef  *taskOrPipelineRef                  `json:"pipelineRef,omitempty"`
	PipelineSpec *pipelineSpec                       `json:"pipelineSpec,omitempty"`
	OnError      string                              `json:"onError,omitempty"`
}

type taskOrPipelineRef struct {
	Name       string `json:"name,omitempty"`
	Kind       string `json:"kind,omitempty"`
	APIVersion string `json:"apiVersion,omitempty"`
	Bundle     string `json:"bundle,omitempty"`
	crds.ResolverRef
}

type embeddedTask struct {
	APIVersion string                    `json:"apiVersion,omitempty"`
	Kind       string                    `json:"kind,omitempty"`
	Spec       json.RawMessage           `json:"spec"`
	Metadata   crds.PipelineTaskMetadata `json:"metadata"`
	taskSpec
}

type pipelineResult struct {
	Name        string          `json:"name"`
	Type        string          `json:"type,omitempty"`
	Description string          `json:"description"`
	Value       crds.ParamValue `json:"value"`
}

type resourceLists struct {
	Inputs  []pipelineResource `json:"inputs,omitempty"`
	Outputs []pipelineResource `json:"outputs,omitempty"`
}

// pipelineResource has the fields of both a v1beta1 PipelineResource declaration and its binding.
type pipelineResource struct {
	Name        string   `json:"name"`
	Type        *string  `json:"type,omitempty"`
	Description string   `json:"description,omitempty"`
	TargetPath  string   `json:"targetPath,omitempty"`
	Optional    bool     `json:"optional,omitempty"`
	Resource    *string  `json:"resource,omitempty"`
	From        []string `json:"from,omitempty"`
}
