package pod

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// needsResultsSidecar reports whether the pod needs a sidecar that logs results or artifacts.
func (b podBuilder) needsResultsSidecar() bool {
	return b.Config.ResultsFromLogs && (hasResults(b.Spec) || b.writesArtifacts())
}

func hasResults(spec *crds.TaskSpec) bool {
	return len(spec.Results) > 0 || slices.ContainsFunc(spec.Steps, func(step crds.Step) bool { return len(step.Results) > 0 })
}

// laterResultFlags tells a step which task results the later steps name, and so may shorten.
func (b podBuilder) laterResultFlags(later []mergedStep) []string {
	var names []string
	for _, name := range taskResultNames(b.Spec) {
		if slices.ContainsFunc(later, func(step mergedStep) bool { return step.mentions(crds.PathResults + "/" + name) }) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []string{podflag.LaterResults, strings.Join(names, ",")}
}

// mentions reports whether a path occurs in the step's script, command or variables, or in the path of one of its output files.
func (s mergedStep) mentions(path string) bool {
	texts := slices.Concat([]string{s.Script}, s.container.Command, s.container.Args)
	for _, variable := range s.container.Env {
		texts = append(texts, variable.Value)
	}
	for _, output := range []*crds.StepOutputConfig{s.StdoutConfig, s.StderrConfig} {
		if output != nil {
			texts = append(texts, output.Path)
		}
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, path) })
}

func (b podBuilder) resultsSidecar(template crds.PodTemplate, lastStep corev1.Container) corev1.Container {
	wait := make([]string, 0, len(b.Spec.Steps))
	args := []string{"results", podflag.Steps, b.joinedStepContainerNames()}
	for i, step := range b.Spec.Steps {
		wait = append(wait, stepRunDir(i)+"/out")
		for _, name := range stepResultNames(step) {
			args = append(args, podflag.StepResult, layout.StepContainer(step, i)+"/"+name)
		}
	}
	args = append(args, podflag.WaitFile, strings.Join(wait, ","),
		podflag.Results, strings.Join(taskResultNames(b.Spec), ","), podflag.MaxSize, strconv.Itoa(b.Config.MaxResultSize))
	if b.Config.Artifacts {
		args = append(args, podflag.Artifacts)
	}
	return corev1.Container{
		Name:            layout.ResultsSidecarName,
		Image:           b.Config.EntrypointImage,
		ImagePullPolicy: b.Config.EntrypointPullPolicy,
		WorkingDir:      "/",
		Command:         []string{EntrypointPathInImage},
		Args:            args,
		SecurityContext: b.securityContext(template),
		Resources:       b.Config.ResourcesFor(layout.ResultsSidecarName, corev1.ResourceRequirements{}),
		VolumeMounts:    append(b.RunVolumeMounts(), b.outputMounts(lastStep)...),
	}
}

const artifactsDir = "/tekton/artifacts"

// outputMounts returns read-only copies of a step's results mount and artifacts mount, for the results sidecar. They are
// copied from the step, because a workspace may be mounted at those paths instead of the usual volume.
func (b podBuilder) outputMounts(step corev1.Container) (mounts []corev1.VolumeMount) {
	for _, mount := range step.VolumeMounts {
		if dir := validation.InContainer(mount.MountPath); dir == crds.PathResults || dir == artifactsDir && b.Config.Artifacts {
			mount.ReadOnly = true
			mounts = append(mounts, mount)
		}
	}
	return mounts
}

// writesArtifacts reports whether the task mentions the path of an artifacts file.
func (b podBuilder) writesArtifacts() bool {
	if !b.Config.Artifacts {
		return false
	}
	raw, err := json.Marshal(b.Spec)
	return err != nil || strings.Contains(string(raw), layout.ArtifactsFile)
}

func (b podBuilder) artifacts() (a Addition) {
	if b.Config.Artifacts {
		a.Steps = slices.Repeat([]StepAddition{{Flags: []string{podflag.Artifacts}}}, len(b.Spec.Steps))
	}
	return a
}
