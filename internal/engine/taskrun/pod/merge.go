package pod

import (
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/formats/layout"
)

// A mergedStep is a step whose container includes the stepTemplate and the workspace mounts.
type mergedStep struct {
	crds.Step
	container         corev1.Container
	markerFlags       []string // entrypoint flags for the step's references to earlier steps; see markReferences
	architectureFlags []string // entrypoint flags with the image's commands for other architectures
}

// mergeStepTemplate applies each step to the stepTemplate as a strategic merge patch, as Tekton does.
func mergeStepTemplate(spec *crds.TaskSpec, w workspace.Set) ([]mergedStep, error) {
	var template corev1.Container
	if spec.StepTemplate != nil {
		template = stepTemplateToContainer(*spec.StepTemplate)
	}
	merged := make([]mergedStep, 0, len(spec.Steps))
	for i, step := range spec.Steps {
		var err error
		base, own, name := template, stepToContainer(step), fmt.Sprintf("step %q", layout.StepName(step, i))
		if base.VolumeMounts, own.VolumeMounts, err = stepMounts(template.VolumeMounts, step, name, w.Mounts(spec, step.Workspaces)); err != nil {
			return nil, err
		}
		c, err := mergeContainers(base, own)
		if err != nil {
			return nil, fmt.Errorf("stepTemplate: %w", err)
		}
		if step.Script != "" {
			c.Command = nil // the step's script replaces the template's command
		}
		merged = append(merged, mergedStep{Step: step, container: c})
	}
	return merged, nil
}

// mergeContainers merges override into base like a strategic merge patch. It uses mergeByKey for
// the lists, because strategicpatch is quadratic: 50,000 env variables would take 15 minutes.
func mergeContainers(base, override corev1.Container) (corev1.Container, error) {
	env := mergeByKey(base.Env, override.Env, func(e corev1.EnvVar) string { return e.Name }, mergeEnvVar)
	mountPath := func(m corev1.VolumeMount) string { return m.MountPath }
	mounts := mergeByKey(base.VolumeMounts, keepLast(override.VolumeMounts, mountPath), mountPath, mergeMount)
	devicePath := func(d corev1.VolumeDevice) string { return d.DevicePath }
	devices := mergeByKey(base.VolumeDevices, keepLast(override.VolumeDevices, devicePath), devicePath,
		func(_, override corev1.VolumeDevice) corev1.VolumeDevice { return override })
	for _, c := range []*corev1.Container{&base, &override} {
		c.Env, c.VolumeMounts, c.VolumeDevices = nil, nil, nil
	}
	merged, err := strategicMerge(base, override)
	merged.Env, merged.VolumeMounts, merged.VolumeDevices = env, mounts, devices
	return merged, err
}

// mergeEnvVar merges a step's env variable into the stepTemplate's variable of the same name. As in Tekton, an empty value
// overrides nothing. If both variables use the same kind of valueFrom, such as secretKeyRef, they merge field by field.
func mergeEnvVar(base, override corev1.EnvVar) corev1.EnvVar {
	if override.Value == "" && override.ValueFrom == nil {
		return legacy.WithOptionalSource(base)
	}
	if override.Value != "" || base.ValueFrom == nil {
		return override
	}
	merged, err := strategicMerge(corev1.Container{Env: []corev1.EnvVar{base}}, corev1.Container{Env: []corev1.EnvVar{override}})
	if err != nil || len(merged.Env) != 1 || countSources(merged.Env[0].ValueFrom) != 1 {
		return override
	}
	return merged.Env[0]
}

func countSources(from *corev1.EnvVarSource) (n int) {
	for _, set := range []bool{
		from.FieldRef != nil, from.ResourceFieldRef != nil, from.ConfigMapKeyRef != nil, from.SecretKeyRef != nil, from.FileKeyRef != nil,
	} {
		if set {
			n++
		}
	}
	return n
}

// keepLast removes the items whose key occurs again later.
func keepLast[T any](list []T, key func(T) string) []T {
	remaining := map[string]int{}
	for _, item := range list {
		remaining[key(item)]++
	}
	return collect.Filter(list, func(item T) bool {
		remaining[key(item)]--
		return remaining[key(item)] == 0
	})
}

// mergeMount merges two mounts with the same path. The fields that override sets take precedence.
func mergeMount(base, override corev1.VolumeMount) corev1.VolumeMount {
	merged, err := strategicMerge(
		corev1.Container{VolumeMounts: []corev1.VolumeMount{base}}, corev1.Container{VolumeMounts: []corev1.VolumeMount{override}})
	if err != nil || len(merged.VolumeMounts) != 1 {
		return override
	}
	return merged.VolumeMounts[0]
}

func strategicMerge(base, override corev1.Container) (corev1.Container, error) {
	var merged corev1.Container
	original, err := json.Marshal(base)
	if err != nil {
		return merged, fmt.Errorf("encode the container: %w", err)
	}
	patch, err := json.Marshal(override)
	if err != nil {
		return merged, fmt.Errorf("encode the container: %w", err)
	}
	raw, err := strategicpatch.StrategicMergePatch(original, patch, corev1.Container{})
	if err != nil {
		return merged, fmt.Errorf("merge the container specs: %w", err)
	}
	if err := json.Unmarshal(raw, &merged); err != nil {
		return merged, fmt.Errorf("decode the merged container: %w", err)
	}
	return merged, nil
}

func stepTemplateToContainer(t crds.StepTemplate) corev1.Container {
	return corev1.Container{
		Image:           t.Image,
		Command:         t.Command,
		Args:            t.Args,
		WorkingDir:      t.WorkingDir,
		EnvFrom:         t.EnvFrom,
		Env:             t.Env,
		Resources:       t.ComputeResources,
		VolumeMounts:    t.VolumeMounts,
		VolumeDevices:   t.VolumeDevices,
		ImagePullPolicy: t.ImagePullPolicy,
		SecurityContext: t.SecurityContext,
	}
}

func stepToContainer(s crds.Step) corev1.Container {
	return corev1.Container{
		Image:           s.Image,
		Command:         s.Command,
		Args:            s.Args,
		WorkingDir:      s.WorkingDir,
		EnvFrom:         s.EnvFrom,
		Env:             s.Env,
		Resources:       s.ComputeResources,
		VolumeMounts:    s.VolumeMounts,
		VolumeDevices:   s.VolumeDevices,
		ImagePullPolicy: s.ImagePullPolicy,
		SecurityContext: s.SecurityContext,
	}
}

// mergeByKey merges two lists like a strategic merge patch, in linear time. Order matters, because
// an env variable may refer to earlier ones. The items of override keep their order. An item that
// only base has is placed before the next item that both lists have, or else at the end. A key that
// override repeats stays repeated, because a variable may extend its own earlier value.
func mergeByKey[T any](base, override []T, key func(T) string, mergeItem func(base, override T) T) []T {
	baseIndex := make(map[string]int, len(base))
	for i, item := range slices.Backward(base) { // iterate backward, so that the first item with a duplicate key wins
		baseIndex[key(item)] = i
	}
	overridden := map[string]bool{}
	for _, item := range override {
		overridden[key(item)] = true
	}
	var merged []T
	nextBase := 0
	copyBaseUpTo := func(end int) { // appends the items of base[:end] that override lacks
		for ; nextBase < end; nextBase++ {
			if !overridden[key(base[nextBase])] {
				merged = append(merged, base[nextBase])
			}
		}
	}
	for _, item := range override {
		if i, inBase := baseIndex[key(item)]; inBase {
			copyBaseUpTo(i)
			item = mergeItem(base[i], item)
			delete(baseIndex, key(item))
		}
		merged = append(merged, item)
	}
	copyBaseUpTo(len(base))
	return merged
}
