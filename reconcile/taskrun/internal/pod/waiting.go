package pod

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
)

const (
	lateValuesVolume = layout.VolumePrefix + "late-values"
	lateValuesDir    = "/tekton/late"
	lateValuesFile   = "values"
)

// lateLabels returns the labels in which a pod may differ from its prediction. Adoption sets them.
func lateLabels() []string { return []string{layout.LabelTaskRunUID, crds.LabelWaiting} }

// lateAnnotations is like lateLabels, for annotations.
func lateAnnotations() []string {
	return []string{
		layout.AnnotationReady, crds.AnnotationPodHash, crds.AnnotationLateValues, "tekton.dev/taskrunSpanContext", "tekton.dev/pipelinerunSpanContext",
	}
}

// Waiting converts the pod of a predicted TaskRun into a pod whose steps wait for adoption. It
// returns nil if creating the pod early could change what the task or its predecessors do.
func Waiting(predicted *corev1.Pod, config Config) *corev1.Pod {
	pod := waitingForm(predicted)
	if runsSidecars(predicted) || pullsWorkspaces(predicted) || hasEarlyPlaceholder(pod) || readsLateMetadata(predicted) ||
		changesSharedVolume(predicted, config) {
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
		c.Command = append(c.Command, "await", lateValuesDir+"/"+lateValuesFile, strconv.Itoa(i))
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: lateValuesVolume, MountPath: lateValuesDir, ReadOnly: true})
	}
	return pod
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

// pullsWorkspaces reports whether the pod pulls workspace files from a registry. Such a pod cannot be prestarted,
// because the preceding tasks have not pushed the files yet.
func pullsWorkspaces(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == layout.PullContainer })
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

// changesSharedVolume reports whether starting the pod would create a PVC or a host path, or change a volume that
// an earlier task may still use. The node creates subPaths, working directories and mount points,
// and applies fsGroup. An earlier task could also replace such a directory under the waiting step.
func changesSharedVolume(pod *corev1.Pod, config Config) bool {
	shared := map[string]bool{}
	for _, v := range pod.Spec.Volumes {
		if v.Ephemeral != nil || createsHostPath(v.HostPath) || v.PersistentVolumeClaim != nil && alwaysAppliesFSGroup(pod.Spec.SecurityContext, config) {
			return true
		}
		shared[v.Name] = v.EmptyDir == nil && v.ConfigMap == nil && v.Secret == nil && v.Projected == nil && v.DownwardAPI == nil && v.Image == nil
	}
	for _, c := range pod.Spec.InitContainers {
		if c.Name == layout.RestoreContainer && slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return shared[m.Name] }) {
			return true
		}
	}
	for _, c := range stepsOf(pod) {
		for _, mount := range c.VolumeMounts {
			if shared[mount.Name] && (mount.SubPath != "" || mount.SubPathExpr != "" || needsDirectoryBelow(c, mount.MountPath)) {
				return true
			}
		}
	}
	return false
}

// createsHostPath reports whether the node creates the path if it is missing. Without a type, the container runtime creates a directory.
func createsHostPath(v *corev1.HostPathVolumeSource) bool {
	creating := []corev1.HostPathType{corev1.HostPathUnset, corev1.HostPathDirectoryOrCreate, corev1.HostPathFileOrCreate}
	return v != nil && (v.Type == nil || slices.Contains(creating, *v.Type))
}

func alwaysAppliesFSGroup(c *corev1.PodSecurityContext, config Config) bool {
	c = cmp.Or(c, &corev1.PodSecurityContext{})
	hasGroup := c.FSGroup != nil || config.OpenShift // on OpenShift, an SCC assigns an fsGroup
	return hasGroup && (c.FSGroupChangePolicy == nil || *c.FSGroupChangePolicy != corev1.FSGroupChangeOnRootMismatch)
}

// needsDirectoryBelow reports whether the container's working directory or a mount is below dir.
func needsDirectoryBelow(c *corev1.Container, dir string) bool {
	below := func(path string) bool {
		return isSubdirectory(validation.InContainer(path), validation.InContainer(dir))
	}
	return below(c.WorkingDir) || slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return below(m.MountPath) })
}
