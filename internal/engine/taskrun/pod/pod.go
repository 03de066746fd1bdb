// Package pod builds the pod for a resolved task. Start with [Build].
package pod

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// Config holds the fields of taskrun.Config that affect pods, with the defaults applied.
type Config struct {
	EntrypointImage       string
	EntrypointPullPolicy  corev1.PullPolicy
	DefaultServiceAccount string
	ManagedByLabel        string
	Release               string
	PodTemplate           *crds.PodTemplate
	ContainerResources    map[string]corev1.ResourceRequirements
	ForbiddenEnv          []string
	Workspaces            workspace.Config
	Features              []Feature

	ResultsFromLogs, CompressMessages, Artifacts bool
	MaxResultSize                                int

	SkipSidecarReadiness, NoInjectedSidecars, NativeSidecars bool

	DisableCredentials, RequireKnownHosts, RequireSPIRE, SetSecurityContext bool

	MaskSecrets        *bool    // nil masks the tasks that have a secret
	RequireMaskSecrets []string // patterns of namespaces

	ReserveLargestStep, OpenShift bool

	RegistryCertificates, WorkspacePlainHTTP string
}

// Input holds everything that Build needs to build the pod of an attempt.
type Input struct {
	Run         *crds.TaskRun
	Spec        *crds.TaskSpec // the resolved task
	Timeout     time.Duration
	ImageVolume bool // mount the entrypoint's image instead of copying the entrypoint
	Images      map[string]ImageLookup
	Credentials []Credential
	LimitRanges []corev1.LimitRange
	Status      crds.TaskRunStatus // the status that the run has when the pod is created
	Notes       notes.Set
	Config      Config
}

// Output holds either a pod and its PVCs, or the images that the caller must look up first.
type Output struct {
	Pod           *corev1.Pod
	Claims        []*corev1.PersistentVolumeClaim // the PVCs to create before the pod
	MissingImages []string

	// Pod was built from these.
	Input      Input
	Workspaces workspace.Set
	Additions  []Addition
}

// Build returns the pod of an attempt. Equal inputs produce equal pods, so creation is idempotent.
// A *failure.Error is permanent; any other error is a failed image lookup that may be retried.
func Build(in Input) (Output, error) {
	b := podBuilder{in}
	if failed := b.checkSecuritySettings(); failed != nil {
		return Output{}, failed
	}
	inputs, failed := b.resolvePodInputs()
	if failed != nil {
		return Output{}, failed
	}
	if images := b.imagesToLookUp(inputs); len(images) > 0 {
		return Output{MissingImages: images}, nil
	}
	if err := b.resolveCommands(inputs.steps); err != nil {
		return Output{}, err
	}
	draft := b.draft(inputs)
	var err error
	if draft.SidecarContainers, err = b.sidecarContainers(inputs); err != nil {
		return Output{}, err
	}
	if b.pinsImages() {
		b.pinImages(draft.Steps)
		b.pinImages(draft.SidecarContainers)
	}
	additions := b.additions(draft)
	pod, failed := b.assemblePod(inputs, draft, additions)
	if failed != nil {
		return Output{}, failed
	}
	return Output{Pod: pod, Claims: inputs.workspaces.Claims(b.Run), Input: in, Workspaces: inputs.workspaces, Additions: additions}, nil
}

type podBuilder struct{ Input }

// EntrypointPathInImage is where the entrypoint image has the entrypoint.
const EntrypointPathInImage = "/entrypoint"

// resolvedPodInputs holds the pod template, workspaces and steps after substitution and merging.
type resolvedPodInputs struct {
	template   crds.PodTemplate
	workspaces workspace.Set
	steps      []mergedStep

	sidecarResources []corev1.ResourceRequirements
}

func (b *podBuilder) resolvePodInputs() (resolvedPodInputs, *failure.Error) {
	var inputs resolvedPodInputs
	var err error
	var failed *failure.Error
	if b.Spec, failed = taskspec.ForAttempt(b.Run, b.Spec); failed != nil {
		return inputs, failed
	}
	v := taskspec.RunVariables(b.Run, b.Spec)
	if inputs.workspaces, err = workspace.Bind(b.Run, b.Spec.Workspaces, taskspec.WithContext(b.Run, v), b.Config.Workspaces); err != nil {
		return inputs, failure.Invalid("%v", err)
	}
	if inputs.template, err = substituteTemplate(v, Template(b.Run, b.Config.PodTemplate)); err != nil {
		return inputs, failure.Invalid("spec.podTemplate %v", err)
	}
	if failed := checkPerStepCopiesSize(b.Spec, inputs.template); failed != nil {
		return inputs, failed
	}
	if inputs.steps, err = mergeStepTemplate(b.Spec, inputs.workspaces); err != nil {
		return inputs, failure.PodCreation(b.Run, err)
	}
	applyStepResources(b.Run, inputs.steps)
	for i, step := range inputs.steps {
		inputs.steps[i].container.Resources = b.Config.ResourcesFor(layout.StepContainer(step.Step, i), step.container.Resources)
		inputs.steps[i].container.Env = slices.Concat(step.container.Env, b.allowedEnv(inputs.template.Env))
		b.markReferences(&inputs.steps[i], b.Spec.Steps[:i])
	}
	for i, sidecar := range b.Spec.Sidecars {
		inputs.sidecarResources = append(inputs.sidecarResources, b.Config.ResourcesFor(layout.SidecarContainer(sidecar, i), sidecarResources(b.Run, sidecar)))
	}
	return inputs, nil
}

// substituteTemplate substitutes params in a pod template. A step result reference in the template's env is kept for later expansion,
// as in a step's env. If such a reference comes from a param's value, it stays literal text.
func substituteTemplate(params variables.Set, written crds.PodTemplate) (crds.PodTemplate, error) {
	env := written.Env
	written.Env = nil
	template, err := variables.Apply(params, written)
	if err != nil {
		return template, err
	}
	steps := variables.New()
	steps.TakesResults, steps.Artifacts = true, true
	template.Env, err = variables.Apply(variables.Passes{Params: params, Others: steps}, env)
	return template, err
}

// assemblePod merges the draft and the additions into a pod. Every step must already have a command or a script.
func (b podBuilder) assemblePod(inputs resolvedPodInputs, d *Draft, additions []Addition) (*corev1.Pod, *failure.Error) {
	pod := &corev1.Pod{APIVersion: "v1", Kind: "Pod", ObjectMeta: b.objectMeta(), Spec: b.podSpec(inputs.template)}
	added, steps := merge(additions), d.Steps
	native, regular := splitSidecars(d.SidecarContainers, added.Sidecars)
	addToSidecars(native, additions)
	addToSidecars(regular, additions)
	added.annotate(pod.Annotations)
	pod.Spec.Volumes = slices.Concat(d.Volumes, added.Volumes)
	for i := range steps {
		steps[i].VolumeMounts = slices.Concat(steps[i].VolumeMounts, added.Mounts)
	}
	initializers := workingDirInitializers(steps, pod.Spec.Volumes)
	if inputs.template.SecurityContext == nil && !b.Config.SetSecurityContext {
		initializers = withImageUserFallbacks(initializers, pod.Spec.Volumes)
	}
	pod.Spec.InitContainers = slices.Concat(b.initContainer(inputs, added.Programs), added.Init, initializers, native)
	for i, c := range pod.Spec.InitContainers {
		pod.Spec.InitContainers[i].Resources = b.Config.ResourcesFor(c.Name, c.Resources)
	}
	for i, c := range added.Trailing {
		added.Trailing[i].Resources = b.Config.ResourcesFor(c.Name, c.Resources)
	}
	pod.Spec.Containers = slices.Concat(steps, regular, added.Trailing)
	if b.needsResultsSidecar() {
		pod.Spec.Containers = append(pod.Spec.Containers, b.resultsSidecar(inputs.template, steps[len(steps)-1]))
	}

	// The kubelet divides a pod's limit for termination messages among its containers, so the steps' flags depend on their number.
	containers, helpers := len(pod.Spec.InitContainers)+len(pod.Spec.Containers), len(initializers)+len(added.Init)+len(added.Trailing)
	if len(added.Init) > 0 && b.mayShareMessagesWithInjected() {
		containers, helpers = containers+maxInjectedContainers, helpers+maxInjectedContainers
	}
	for i, step := range inputs.steps {
		c := &pod.Spec.Containers[i]
		c.Args = slices.Concat(b.stepPathFlags(inputs, i), overflowFlags(containers, helpers), b.entrypointArgs(step, i, terminationMessageLimit(containers)))
		if len(added.Trailing) > 0 {
			c.Args = prependFlags(c.Args, podflag.Lock)
		}
	}
	b.addToSteps(&pod.Spec, additions)
	b.adaptToOpenShift(&pod.Spec, added.Init)
	if name := findDuplicateVolumeName(pod.Spec.Volumes); name != "" {
		return nil, failure.PodCreation(b.Run, fmt.Errorf("there is more than one volume with the name %q; use unique names across the task "+
			"and the pod template, and avoid the controller's own names (%s*)", name, layout.VolumePrefix))
	}
	return pod, nil
}

func (b podBuilder) objectMeta() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Namespace:       b.Run.Namespace,
		Name:            layout.PodName(b.Run),
		Labels:          b.podLabels(),
		Annotations:     b.podAnnotations(),
		OwnerReferences: []metav1.OwnerReference{layout.Owner(b.Run)},
	}
}

func (b podBuilder) podSpec(t crds.PodTemplate) corev1.PodSpec {
	spec := corev1.PodSpec{
		RestartPolicy:                corev1.RestartPolicyNever,
		ActiveDeadlineSeconds:        new(layout.ActiveDeadline(b.Timeout)),
		ServiceAccountName:           cmp.Or(b.Run.Spec.ServiceAccountName, b.Config.DefaultServiceAccount),
		NodeSelector:                 t.NodeSelector,
		Tolerations:                  t.Tolerations,
		Affinity:                     t.Affinity,
		SecurityContext:              t.SecurityContext,
		RuntimeClassName:             t.RuntimeClassName,
		AutomountServiceAccountToken: t.AutomountServiceAccountToken,
		DNSConfig:                    t.DNSConfig,
		EnableServiceLinks:           t.EnableServiceLinks,
		SchedulerName:                t.SchedulerName,
		ImagePullSecrets:             t.ImagePullSecrets,
		HostAliases:                  t.HostAliases,
		HostNetwork:                  t.HostNetwork,
		HostUsers:                    t.HostUsers,
		TopologySpreadConstraints:    t.TopologySpreadConstraints,
	}
	if t.DNSPolicy != nil {
		spec.DNSPolicy = *t.DNSPolicy
	}
	if t.PriorityClassName != nil {
		spec.PriorityClassName = *t.PriorityClassName
	}
	return spec
}

// initContainer returns the init container that copies the entrypoint, if the pod needs one.
func (b podBuilder) initContainer(inputs resolvedPodInputs, programs []string) []corev1.Container {
	if b.ImageVolume {
		return nil
	}
	command := []string{EntrypointPathInImage, "init", EntrypointPathInImage, layout.Entrypoint}
	if needsCELEvaluator(b.Spec) {
		command = append(command, celEvaluatorPath, crds.PathBin+celEvaluatorPath)
	}
	for _, program := range programs {
		command = append(command, program, crds.PathBin+program)
	}
	return []corev1.Container{{
		Name:            "prepare",
		Image:           b.Config.EntrypointImage,
		ImagePullPolicy: b.Config.EntrypointPullPolicy,
		WorkingDir:      "/",
		Command:         command,
		VolumeMounts:    []corev1.VolumeMount{{Name: layout.BinVolume, MountPath: crds.PathBin}},
		SecurityContext: b.securityContext(inputs.template),
	}}
}

// stepContainers returns the containers of the steps, without the entrypoint's arguments.
func (b podBuilder) stepContainers(inputs resolvedPodInputs) []corev1.Container {
	containers := make([]corev1.Container, 0, len(inputs.steps))
	for i, step := range inputs.steps {
		c := step.container
		c.Name = layout.StepContainer(step.Step, i)
		c.Command = []string{layout.Entrypoint}
		c.WorkingDir = absoluteWorkingDir(c.WorkingDir)
		c.TerminationMessagePath = crds.PathTermination
		c.VolumeMounts = appendMissingMounts(c.VolumeMounts, append(b.internalMounts(i), b.credentialMounts(i)...))
		containers = append(containers, c)
	}
	return containers
}

func (b podBuilder) allowedEnv(env []corev1.EnvVar) []corev1.EnvVar {
	return collect.Filter(env, func(e corev1.EnvVar) bool { return !slices.Contains(b.Config.ForbiddenEnv, e.Name) })
}

// The kubelet's limits for termination messages, per container and per pod.
const (
	maxTerminationMessageBytes    = 4 << 10
	maxPodTerminationMessageBytes = 12 << 10
)

// terminationMessageLimit divides the pod's termination message limit among its containers. The
// real limit is lower if a webhook injects more containers.
func terminationMessageLimit(containers int) int { return maxPodTerminationMessageBytes / containers }

// maxInjectedContainers is how many injected containers a pod with a feature's helpers leaves room for. The helpers take the share of the
// termination messages that would otherwise absorb them. A result that does not fit beside them goes through the log; see overflowFlags.
const maxInjectedContainers = 3

// mayShareMessagesWithInjected reports whether injected containers could take the room of a result in a termination message.
func (b podBuilder) mayShareMessagesWithInjected() bool {
	reportsInMessages := !b.Config.ResultsFromLogs && (hasResults(b.Spec) || b.writesArtifacts())
	return reportsInMessages && !b.Config.NoInjectedSidecars
}

func (b podBuilder) podLabels() map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, b.Run.Labels)
	labels[layout.LabelManagedBy] = b.Config.ManagedByLabel
	labels[crds.LabelTaskRun] = b.Run.Name
	labels[crds.LabelTaskRunUID] = string(b.Run.UID)
	if b.Run.Spec.TaskRef != nil {
		labels[crds.LabelTask] = taskspec.Name(b.Run)
	}
	return labels
}

func (b podBuilder) podAnnotations() map[string]string {
	annotations := map[string]string{}
	for key, value := range b.Run.Annotations {
		isReserved := key == layout.LabelManagedBy || key == crds.AnnotationReady || key == crds.AnnotationNoSidecars
		if resolution.IsInheritable(key) && !isReserved {
			annotations[key] = value
		}
	}
	annotations[crds.AnnotationRelease] = cmp.Or(b.Config.Release, "unknown")
	if !b.waitsForReadyAnnotation() {
		annotations[crds.AnnotationReady] = crds.ReadyValue
	}
	return annotations
}

// Template returns the run's pod template merged with the default, in case admission did not run.
func Template(run *crds.TaskRun, defaults *crds.PodTemplate) crds.PodTemplate {
	return *cmp.Or(defaulting.MergePodTemplate(run.Spec.PodTemplate, defaults), &crds.PodTemplate{})
}

// maxRequestBytes is the API server's request size limit.
const maxRequestBytes = 3 << 20

// checkPerStepCopiesSize rejects a task if the fields that are copied into every step's container
// together exceed maxRequestBytes.
func checkPerStepCopiesSize(spec *crds.TaskSpec, template crds.PodTemplate) *failure.Error {
	if len(spec.Steps) < 2 {
		return nil
	}
	shared, err := json.Marshal([]any{spec.StepTemplate, template.Env, spec.Results})
	if err != nil {
		return failure.Invalid("%v", err)
	}
	if total := len(shared) * len(spec.Steps); total > maxRequestBytes {
		return failure.Invalid("the pod would be too large: each of %d steps repeats stepTemplate, "+
			"podTemplate.env and the result names (%d bytes each, %d total); shorten them, or use fewer steps", len(spec.Steps), len(shared), total)
	}
	return nil
}

const (
	debugDir          = "/tekton/debug"
	debugVolumePrefix = layout.VolumePrefix + "debug-"
)

// breakpoints gives each step of a debugged run a volume for its debug scripts. Every such step
// pauses on failure, because validation requires the onFailure breakpoint.
func (b podBuilder) breakpoints() (a Addition) {
	debug := b.Run.Spec.Debug
	if debug == nil || debug.Breakpoints == nil {
		return a
	}
	for i, step := range b.Spec.Steps {
		volume, flags := EmptyDir(debugVolumePrefix+strconv.Itoa(i)), []string{podflag.DebugDir, debugDir}
		if before := debug.Breakpoints.BeforeSteps; slices.Contains(before, layout.StepName(step, i)) || slices.Contains(before, step.Name) {
			flags = prependFlags(flags, podflag.DebugBeforeStep)
		}
		mount := corev1.VolumeMount{Name: volume.Name, MountPath: debugDir}
		a.Steps = append(a.Steps, StepAddition{Flags: flags, Volumes: []corev1.Volume{volume}, Mounts: []corev1.VolumeMount{mount}})
	}
	return a
}
