package pod

import (
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/taskrun/workspace"
)

// A Feature holds the hooks with which an optional feature changes pods. A hook may be nil. The hooks are called each time
// that a pod is built, which can happen several times for one attempt, so they must be pure.
type Feature struct {
	// PinImages reports whether the feature must know which images the steps and sidecars run. Draft.ImageOf then tells it.
	PinImages func(Input) bool

	// Resize is called after the defaults of LimitRanges are applied, and before any Add hook. It may change the resources
	// of the draft's steps and sidecars, and it sees the changes of earlier features.
	Resize func(*Draft)

	// Add is called when the draft is complete. It returns what the feature adds to the pod, or the zero value. It must not
	// modify the draft, so that no feature depends on another.
	Add func(*Draft) Addition
}

// A Draft describes the pod that Tekton would build.
type Draft struct {
	Input
	Template   crds.PodTemplate
	Workspaces workspace.Set
	Volumes    []corev1.Volume
	Steps      []corev1.Container            // without their arguments
	Specified  []corev1.ResourceRequirements // of each step, before the defaults of LimitRanges were applied
	Sidecars   []corev1.ResourceRequirements
	// SidecarContainers are set after the Resize hooks.
	SidecarContainers []corev1.Container
}

// An Addition is what one feature adds to a pod.
type Addition struct {
	Volumes     []corev1.Volume      // features that add a volume with the same name share it
	Mounts      []corev1.VolumeMount // for every step; the API server rejects the pod if a step already mounts that path
	Init        []corev1.Container   // run before the steps
	Trailing    []corev1.Container   // run after the steps; list their names in layout.IsTrailing
	Steps       []StepAddition       // empty, or one for each step
	Sidecars    []corev1.Container   // if set, they replace Draft.SidecarContainers; only one feature may set them
	Programs    []string             // the paths in the entrypoint image of the programs that the steps need in crds.PathBin
	Annotations map[string]string    // an empty value removes the annotation that the pod would inherit from its run
	Late        *Late
	// EachSidecar, if set, changes each of the task's sidecars. It must not write to the slices that the container shares with the task.
	EachSidecar func(*corev1.Container)
}

// A StepAddition is what one feature adds to one step.
type StepAddition struct {
	Flags           []string // for the entrypoint; escape them with EscapeDollars
	Volumes         []corev1.Volume
	Mounts          []corev1.VolumeMount
	Env             []corev1.EnvVar
	EnvFrom         []corev1.EnvFromSource
	EntrypointImage bool // replaces the step's image
	NeedsWorkingDir bool // the container itself must start in the step's working directory
}

// Late describes an input of an Addition's one init and one trailing container that depends on earlier tasks. A pod that is created
// before its run gets that input later.
type Late struct {
	Name  string // the input's key in crds.AnnotationLateValues
	Value any
	// Args returns the arguments of the init and trailing container in such a pod. created is that pod, or nil before it exists.
	Args func(created *corev1.Pod) (init, trailing []string)
	// EarlyFlag, if set, lets the init container begin without the input.
	EarlyFlag string
}

func (b podBuilder) draft(inputs resolvedPodInputs) *Draft {
	d := &Draft{
		Input: b.Input, Template: inputs.template, Workspaces: inputs.workspaces, Steps: b.stepContainers(inputs), Sidecars: inputs.sidecarResources,
		Volumes: slices.Concat(b.internalVolumes(), b.credentialVolumes(), b.Spec.Volumes, inputs.workspaces.Volumes(), inputs.template.Volumes),
	}
	for _, step := range d.Steps {
		d.Specified = append(d.Specified, step.Resources)
	}
	splitDefaultRequests(d.Steps, b.LimitRanges)
	for _, f := range b.Config.Features {
		if f.Resize != nil {
			f.Resize(d)
		}
	}
	return d
}

// additions returns what the features add, and what Tekton's own options do.
func (b podBuilder) additions(d *Draft) []Addition {
	all := append(make([]Addition, 0, len(b.Config.Features)), b.artifacts(), b.breakpoints())
	for _, f := range b.Config.Features {
		if f.Add != nil {
			all = append(all, f.Add(d))
		}
	}
	return append(all, b.hermeticMode())
}

// merge joins the parts of additions that concern the whole pod.
func merge(additions []Addition) (all Addition) {
	for _, a := range additions {
		all.Volumes = append(all.Volumes, a.Volumes...)
		all.Mounts = append(all.Mounts, a.Mounts...)
		all.Init = append(all.Init, a.Init...)
		all.Trailing = append(all.Trailing, a.Trailing...)
		all.Sidecars = append(all.Sidecars, a.Sidecars...)
		all.Programs = append(all.Programs, a.Programs...)
		if len(a.Annotations) > 0 {
			all.Annotations = collect.Merged(all.Annotations, a.Annotations)
		}
	}
	all.Volumes = keepLast(all.Volumes, func(v corev1.Volume) string { return v.Name })
	return all
}

func (a Addition) annotate(annotations map[string]string) {
	for key, value := range a.Annotations {
		annotations[key] = value
		if value == "" {
			delete(annotations, key)
		}
	}
}

func (b podBuilder) addToSteps(pod *corev1.PodSpec, additions []Addition) {
	for _, a := range additions {
		for i, step := range a.Steps {
			c := &pod.Containers[i]
			c.Args = prependFlags(c.Args, step.Flags...)
			c.VolumeMounts = append(slices.Clip(c.VolumeMounts), step.Mounts...)
			c.Env = append(slices.Clip(c.Env), step.Env...)
			c.EnvFrom = append(slices.Clip(c.EnvFrom), step.EnvFrom...)
			if step.EntrypointImage {
				c.Image, c.ImagePullPolicy = b.Config.EntrypointImage, b.Config.EntrypointPullPolicy
			}
			pod.Volumes = AppendNew(pod.Volumes, step.Volumes...)
		}
	}
}

func addToSidecars(sidecars []corev1.Container, additions []Addition) {
	for _, a := range additions {
		for i := range sidecars {
			if a.EachSidecar != nil {
				a.EachSidecar(&sidecars[i])
			}
		}
	}
}

// AppendNew appends the elements that list lacks.
func AppendNew[T any](list []T, elements ...T) []T {
	for _, element := range elements {
		if !slices.ContainsFunc(list, func(other T) bool { return reflect.DeepEqual(other, element) }) {
			list = append(list, element)
		}
	}
	return list
}

// Volume returns the draft's volume with this name, or the zero value.
func (d *Draft) Volume(name string) corev1.Volume {
	if i := slices.IndexFunc(d.Volumes, func(v corev1.Volume) bool { return v.Name == name }); i >= 0 {
		return d.Volumes[i]
	}
	return corev1.Volume{}
}

// TemplateEnv returns the pod template's allowed variables, for a container that is not a step.
func (d *Draft) TemplateEnv() []corev1.EnvVar {
	env := podBuilder{d.Input}.allowedEnv(d.Template.Env)
	for i := range env {
		env[i].Value = withMarker(env[i].Value, "", nil, false)
	}
	return env
}
