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
	"millrace/crds/defaulting"
	"millrace/internal/retrymemory"
	"millrace/reconcile/internal/registryworkspaces/transfer"
	"millrace/reconcile/resolution"
	"millrace/reconcile/taskrun/internal/failure"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/taskrun/internal/taskspec"
	"millrace/reconcile/taskrun/internal/workspace"
	"millrace/reconcile/variables"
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

	ResultsFromLogs, CompressMessages, Artifacts bool
	MaxResultSize                                int

	SkipSidecarReadiness, NoInjectedSidecars, NativeSidecars bool
	CannotMarkPodReady                                       bool // the controller cannot set the ready annotation

	DisableCredentials, RequireKnownHosts, RequireSPIRE, SetSecurityContext, MaskSecrets bool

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
	Caches      []Cache
	LimitRanges []corev1.LimitRange
	Memory      retrymemory.Steps // the memory that retries have raised
	Config      Config
}

// Output holds either a pod and its PVCs, or the images that the caller must look up first.
type Output struct {
	Pod           *corev1.Pod
	Claims        []*corev1.PersistentVolumeClaim // the PVCs to create before the pod
	MissingImages []string
}

// Build returns the pod of an attempt. Equal inputs produce equal pods, so creation is idempotent.
// A *failure.Error is permanent; any other error is a failed image lookup that may be retried.
func Build(in Input) (Output, error) {
	b := podBuilder(in)
	if failed := b.checkSecuritySettings(); failed != nil {
		return Output{}, failed
	}
	inputs, failed := b.resolvePodInputs()
	if failed != nil {
		return Output{}, failed
	}
	if images := b.imagesToLookUp(inputs.steps); len(images) > 0 {
		return Output{MissingImages: images}, nil
	}
	if err := b.resolveCommands(inputs.steps); err != nil {
		return Output{}, err
	}
	pod, failed := b.assemblePod(inputs)
	if failed != nil {
		return Output{}, failed
	}
	return Output{Pod: pod, Claims: inputs.workspaces.Claims(b.Run)}, nil
}

type podBuilder Input

const entrypointPathInImage = "/entrypoint"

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
		inputs.steps[i].container.Resources = b.Config.resourcesFor(layout.StepContainer(step.Step, i), step.container.Resources)
		inputs.steps[i].container.Env = slices.Concat(step.container.Env, b.allowedEnv(inputs.template.Env))
		b.markReferences(&inputs.steps[i], b.Spec.Steps[:i])
	}
	for i, sidecar := range b.Spec.Sidecars {
		inputs.sidecarResources = append(inputs.sidecarResources, b.Config.resourcesFor(layout.SidecarContainer(sidecar, i), sidecarResources(b.Run, sidecar)))
	}
	assignRequests(Input(*b), inputs)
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

// assemblePod builds the pod from its parts. Every step must already have a command or a script.
func (b podBuilder) assemblePod(inputs resolvedPodInputs) (*corev1.Pod, *failure.Error) {
	pod := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: b.objectMeta(),
		Spec:       b.podSpec(inputs.template),
	}
	pod.Spec.Volumes = slices.Concat(b.internalVolumes(), b.credentialVolumes(), b.Spec.Volumes, inputs.workspaces.Volumes(), inputs.template.Volumes)
	steps := b.stepContainers(inputs)
	native, regular, err := b.sidecarContainers(inputs)
	if err != nil {
		return nil, failure.PodCreation(b.Run, err)
	}
	restore, save := b.addCaches(pod, steps, inputs)
	initializers := workingDirInitializers(steps, pod.Spec.Volumes)
	if inputs.template.SecurityContext == nil && !b.Config.SetSecurityContext {
		initializers = withImageUserFallbacks(initializers, pod.Spec.Volumes)
	}
	pull, push := b.transferContainers(inputs)
	if pull, push = append(pull, restore...), append(push, save...); len(pull) > 0 {
		pod.Spec.Volumes = append(pod.Spec.Volumes, emptyDir(transferVolume))
	}
	pod.Spec.InitContainers = slices.Concat(b.initContainer(inputs), pull, initializers, native)
	for i, c := range pod.Spec.InitContainers {
		pod.Spec.InitContainers[i].Resources = b.Config.resourcesFor(c.Name, c.Resources)
	}
	containerCount := len(pod.Spec.InitContainers) + len(inputs.steps) + len(regular) + len(push)
	if b.needsResultsSidecar() {
		containerCount++
	}
	for i, step := range inputs.steps {
		steps[i].Args = slices.Concat(b.stepPathFlags(inputs, i), overflowFlags(containerCount, len(initializers)+len(pull)+len(push)),
			b.entrypointArgs(step, i, terminationMessageLimit(containerCount)))
		if len(push) > 0 {
			steps[i].Args = prependFlags(steps[i].Args, transfer.LockFlag)
		}
	}
	pod.Spec.Containers = slices.Concat(steps, regular, push)
	if b.needsResultsSidecar() {
		pod.Spec.Containers = append(pod.Spec.Containers, b.resultsSidecar(inputs.template, steps[len(steps)-1]))
	}
	b.addArtifacts(&pod.Spec)
	b.addBreakpoints(&pod.Spec)
	b.addLocalAccess(&pod.Spec)
	addEditChecks(b.Run, inputs.workspaces, pod.Spec.Volumes, pod.Spec.Containers[:len(steps)])
	b.addMasking(&pod.Spec)
	b.applyHermeticMode(&pod.Spec)
	b.adaptToOpenShift(&pod.Spec)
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
func (b podBuilder) initContainer(inputs resolvedPodInputs) []corev1.Container {
	if b.ImageVolume {
		return nil
	}
	command := []string{entrypointPathInImage, "init", entrypointPathInImage, layout.Entrypoint}
	if needsCELEvaluator(b.Spec) {
		command = append(command, celEvaluatorPath, crds.PathBin+celEvaluatorPath)
	}
	if needsLocalHelper(b.Run, b.Spec) {
		command = append(command, localHelperPathInImage, crds.PathLocalHelper)
	}
	if b.masksSecrets() {
		command = append(command, maskProgramPathInImage, crds.PathBin+maskProgramPathInImage)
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
	return slices.DeleteFunc(slices.Clone(env), func(e corev1.EnvVar) bool {
		return slices.Contains(b.Config.ForbiddenEnv, e.Name)
	})
}

// The kubelet's limits for termination messages, per container and per pod.
const (
	maxTerminationMessageBytes    = 4 << 10
	maxPodTerminationMessageBytes = 12 << 10
)

// terminationMessageLimit divides the pod's termination message limit among its containers. The
// real limit is lower if a webhook injects more containers.
func terminationMessageLimit(containers int) int { return maxPodTerminationMessageBytes / containers }

func (b podBuilder) podLabels() map[string]string {
	labels := map[string]string{}
	maps.Copy(labels, b.Run.Labels)
	labels[layout.LabelManagedBy] = b.Config.ManagedByLabel
	labels[layout.LabelTaskRun] = b.Run.Name
	labels[layout.LabelTaskRunUID] = string(b.Run.UID)
	if b.Run.Spec.TaskRef != nil {
		labels[crds.LabelTask] = taskspec.Name(b.Run)
	}
	return labels
}

func (b podBuilder) podAnnotations() map[string]string {
	annotations := map[string]string{}
	for key, value := range b.Run.Annotations {
		if resolution.IsInheritable(key) && key != layout.LabelManagedBy && key != layout.AnnotationReady && key != crds.AnnotationNoSidecars {
			annotations[key] = value
		}
	}
	annotations[crds.AnnotationRelease] = cmp.Or(b.Config.Release, "unknown")
	if !b.waitsForReadyAnnotation() {
		annotations[layout.AnnotationReady] = layout.ReadyValue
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

// addBreakpoints gives each step of a debugged run a volume for its debug scripts. Every such step
// pauses on failure, because validation requires the onFailure breakpoint.
func (b podBuilder) addBreakpoints(pod *corev1.PodSpec) {
	debug := b.Run.Spec.Debug
	if debug == nil || debug.Breakpoints == nil {
		return
	}
	for i, step := range b.Spec.Steps {
		c, volume := &pod.Containers[i], debugVolumePrefix+strconv.Itoa(i)
		pod.Volumes = append(pod.Volumes, emptyDir(volume))
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: volume, MountPath: debugDir})
		c.Args = prependFlags(c.Args, "-debug_dir", debugDir)
		if before := debug.Breakpoints.BeforeSteps; slices.Contains(before, layout.StepName(step, i)) || slices.Contains(before, step.Name) {
			c.Args = prependFlags(c.Args, "-debug_before_step")
		}
	}
}
