package pod

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

const (
	lateValuesVolume = layout.VolumePrefix + "late-values"
	lateValuesDir    = "/tekton/late"
	lateValuesFile   = "values"
	lateValuesPath   = lateValuesDir + "/" + lateValuesFile
)

func lateValuesMount() corev1.VolumeMount {
	return corev1.VolumeMount{Name: lateValuesVolume, MountPath: lateValuesDir, ReadOnly: true}
}

// lateLabels returns the labels in which a pod may differ from its prediction. Adoption sets them.
func lateLabels() []string { return []string{layout.LabelTaskRunUID, crds.LabelWaiting} }

// lateAnnotations is like lateLabels, for annotations.
func lateAnnotations() []string {
	return []string{
		layout.AnnotationReady, crds.AnnotationPodHash, crds.AnnotationLateValues, "tekton.dev/taskrunSpanContext", "tekton.dev/pipelinerunSpanContext",
	}
}

// Waiting converts the pod of a predicted TaskRun into a pod whose steps wait for adoption. It
// returns nil if creating the pod early could change what the task or its predecessors do. The caller
// must also check [ClaimsWithFSGroup].
func Waiting(predicted *corev1.Pod) *corev1.Pod {
	pod := waitingForm(predicted)
	if runsSidecars(predicted) || hasEarlyPlaceholder(pod) || readsLateMetadata(predicted) || readsOptionalObject(predicted) || changesSharedVolume(pod) {
		return nil
	}
	pod.Annotations[crds.AnnotationPodHash] = hashPod(pod)
	return pod
}

// waitingForm returns a copy of an ordinary pod without the parts that adoption sets, and with
// steps that wait for their late values.
func waitingForm(ordinary *corev1.Pod) *corev1.Pod {
	pod := ordinary.DeepCopy()
	pod.OwnerReferences = nil
	maps.DeleteFunc(pod.Labels, func(key, _ string) bool { return slices.Contains(lateLabels(), key) })
	maps.DeleteFunc(pod.Annotations, func(key, _ string) bool { return slices.Contains(lateAnnotations(), key) })
	pod.Labels[crds.LabelWaiting] = "true"
	pod.Spec.ActiveDeadlineSeconds = new(layout.ActiveDeadline(0)) // the maximum, because a deadline can only be lowered
	pod.Spec.Volumes = append(pod.Spec.Volumes, annotationVolume(lateValuesVolume, lateValuesFile, crds.AnnotationLateValues))
	for i, c := range stepsOf(pod) {
		c.Command = append(c.Command, "await", lateValuesPath, strconv.Itoa(i))
		c.VolumeMounts = append(c.VolumeMounts, lateValuesMount())
	}
	deferVolumeChanges(pod)
	return pod
}

// findContainer returns the container or init container with that name, or nil.
func findContainer(pod *corev1.Pod, name string) *corev1.Container {
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		if i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == name }); i >= 0 {
			return &containers[i]
		}
	}
	return nil
}

func stepsOf(pod *corev1.Pod) []*corev1.Container {
	var steps []*corev1.Container
	for i := range pod.Spec.Containers {
		if layout.IsStep(pod.Spec.Containers[i].Name) {
			steps = append(steps, &pod.Spec.Containers[i])
		}
	}
	return steps
}

func encodeJSON(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // scripts are full of <, > and &
	if err := encoder.Encode(value); err != nil {
		panic(err) // unreachable: pods and strings can be encoded
	}
	return bytes.TrimSpace(out.Bytes())
}

func hashPod(pod *corev1.Pod) string {
	sum := sha256.Sum256(encodeJSON(pod))
	return hex.EncodeToString(sum[:16])
}

// runsSidecars reports whether the pod has one of the task's sidecars, which would start early.
func runsSidecars(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), func(c corev1.Container) bool {
		return strings.HasPrefix(c.Name, layout.SidecarPrefix) &&
			(c.Name != layout.ResultsSidecarName || !slices.Equal(c.Command, []string{entrypointPathInImage}))
	})
}

// readsLateMetadata reports whether a step reads a label or annotation that adoption changes. An
// environment variable would keep the old value.
func readsLateMetadata(pod *corev1.Pod) bool {
	var refs []*corev1.ObjectFieldSelector
	for _, c := range stepsOf(pod) {
		for _, variable := range c.Env {
			if variable.ValueFrom != nil {
				refs = append(refs, variable.ValueFrom.FieldRef)
			}
		}
	}
	for _, volume := range pod.Spec.Volumes {
		if !strings.HasPrefix(volume.Name, layout.VolumePrefix) {
			for _, file := range downwardAPIFiles(volume) {
				refs = append(refs, file.FieldRef)
			}
		}
	}
	return slices.ContainsFunc(refs, func(ref *corev1.ObjectFieldSelector) bool {
		if ref == nil {
			return false
		}
		field, key, _ := strings.Cut(strings.TrimSuffix(ref.FieldPath, "']"), "['")
		return field == "metadata.labels" && (key == "" || slices.Contains(lateLabels(), key)) ||
			field == "metadata.annotations" && (key == "" || slices.Contains(lateAnnotations(), key))
	})
}

func downwardAPIFiles(volume corev1.Volume) []corev1.DownwardAPIVolumeFile {
	if volume.DownwardAPI != nil {
		return volume.DownwardAPI.Items
	}
	var files []corev1.DownwardAPIVolumeFile
	if volume.Projected != nil {
		for _, source := range volume.Projected.Sources {
			if source.DownwardAPI != nil {
				files = append(files, source.DownwardAPI.Items...)
			}
		}
	}
	return files
}
