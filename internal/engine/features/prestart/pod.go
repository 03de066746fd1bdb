package prestart

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/pac"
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
func lateLabels() []string {
	return append(pac.ProgressKeys(), crds.LabelTaskRunUID, crds.LabelWaiting)
}

// lateAnnotations is like lateLabels, for annotations.
func lateAnnotations() []string {
	return append(pac.ProgressKeys(),
		crds.AnnotationReady, crds.AnnotationPodHash, crds.AnnotationLateValues, "tekton.dev/taskrunSpanContext", "tekton.dev/pipelinerunSpanContext",
		crds.AnnotationFailures, crds.AnnotationCreatedAt, crds.AnnotationPodInputs,
	)
}

// asWaitingPod converts the pod of a predicted TaskRun into a pod whose steps wait for adoption. It returns nil if the task cannot have one.
// The error then says why, unless the task's purpose rules it out, as with a breakpoint or a report of failures.
func asWaitingPod(built pod.Output, mayShareFiles bool) (*corev1.Pod, error) {
	if built.Input.Run.Spec.Debug != nil || readsLateMetadata(built.Pod) {
		return nil, nil //nolint:nilnil // there is nothing to fix
	}
	p := waitingForm(built, nil)
	if err := whyIneligible(built, p, mayShareFiles); err != nil {
		return nil, err
	}
	p.Annotations[crds.AnnotationPodHash] = hashPod(p)
	return p, nil
}

// waitingForm returns a copy of an ordinary pod without the parts that adoption sets, and with steps that wait for their
// late values. created is the waiting pod to compare it with, or nil.
func waitingForm(built pod.Output, created *corev1.Pod) *corev1.Pod {
	p := built.Pod.DeepCopy()
	p.OwnerReferences = nil
	maps.DeleteFunc(p.Labels, func(key, _ string) bool { return slices.Contains(lateLabels(), key) })
	maps.DeleteFunc(p.Annotations, func(key, _ string) bool { return slices.Contains(lateAnnotations(), key) })
	p.Labels[crds.LabelWaiting] = "true"
	p.Spec.ActiveDeadlineSeconds = new(layout.ActiveDeadline(0)) // the maximum, because a deadline can only be lowered
	p.Spec.Volumes = append(p.Spec.Volumes, pod.AnnotationVolume(lateValuesVolume, lateValuesFile, crds.AnnotationLateValues))
	for i, c := range stepsOf(p) {
		c.Command = append(c.Command, "await", lateValuesPath, strconv.Itoa(i))
		c.VolumeMounts = append(c.VolumeMounts, lateValuesMount())
	}
	if shared := sharedVolumesOf(built); !deferLateInputs(p, built.Additions, shared, created) {
		shared.deferChanges(p, built.Additions)
	}
	return p
}

// deferLateInputs makes the init containers that have a late input wait for adoption. It reports whether the pod has one.
func deferLateInputs(p *corev1.Pod, additions []pod.Addition, shared sharedVolumes, created *corev1.Pod) bool {
	var first *corev1.Container
	for _, a := range additions {
		if a.Late == nil {
			continue
		}
		c := findContainer(p, a.Init[0].Name)
		c.Args, findContainer(p, a.Trailing[0].Name).Args = a.Late.Args(created)
		awaitAdoption(c)
		first = cmp.Or(first, c)
		if a.Late.EarlyFlag != "" && !slices.ContainsFunc(c.VolumeMounts, func(m corev1.VolumeMount) bool { return shared[m.Name] && !m.ReadOnly }) {
			c.Command = append(c.Command, a.Late.EarlyFlag)
			*first, *c = *c, *first // only the first one runs before adoption
		}
	}
	return first != nil
}

// lateInputs returns the last element of crds.AnnotationLateValues, with its keys in the order of the additions. It returns nil if there are none.
func lateInputs(additions []pod.Addition) json.RawMessage {
	var fields []string
	for _, a := range additions {
		if a.Late != nil {
			fields = append(fields, fmt.Sprintf("%q:%s", a.Late.Name, pod.EncodeJSON(a.Late.Value)))
		}
	}
	if len(fields) == 0 {
		return nil
	}
	return json.RawMessage("{" + strings.Join(fields, ",") + "}")
}

// findContainer returns the container or init container with that name, or nil.
func findContainer(p *corev1.Pod, name string) *corev1.Container {
	for _, containers := range [][]corev1.Container{p.Spec.InitContainers, p.Spec.Containers} {
		if i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == name }); i >= 0 {
			return &containers[i]
		}
	}
	return nil
}

func stepsOf(p *corev1.Pod) []*corev1.Container {
	var steps []*corev1.Container
	for i := range p.Spec.Containers {
		if layout.IsStep(p.Spec.Containers[i].Name) {
			steps = append(steps, &p.Spec.Containers[i])
		}
	}
	return steps
}

func hashPod(p *corev1.Pod) string {
	sum := sha256.Sum256(pod.EncodeJSON(p))
	return hex.EncodeToString(sum[:16])
}

// runsSidecars reports whether the pod has one of the task's sidecars, which would start early.
func runsSidecars(p *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(p.Spec.InitContainers, p.Spec.Containers), func(c corev1.Container) bool {
		return strings.HasPrefix(c.Name, layout.SidecarPrefix) &&
			(c.Name != layout.ResultsSidecarName || !slices.Equal(c.Command, []string{pod.EntrypointPathInImage}))
	})
}

// readsLateMetadata reports whether a step reads a label or annotation that adoption changes. An
// environment variable would keep the old value.
func readsLateMetadata(p *corev1.Pod) bool {
	var refs []*corev1.ObjectFieldSelector
	for _, c := range stepsOf(p) {
		for _, variable := range c.Env {
			if variable.ValueFrom != nil {
				refs = append(refs, variable.ValueFrom.FieldRef)
			}
		}
	}
	for _, volume := range p.Spec.Volumes {
		if !strings.HasPrefix(volume.Name, layout.VolumePrefix) {
			for _, file := range pod.DownwardAPIFiles(volume) {
				refs = append(refs, file.FieldRef)
			}
		}
	}
	return slices.ContainsFunc(refs, func(ref *corev1.ObjectFieldSelector) bool {
		if ref == nil {
			return false
		}
		field, key, _ := strings.Cut(strings.TrimSuffix(ref.FieldPath, "']"), "['")
		switch field {
		case "metadata.labels":
			return key == "" || slices.Contains(lateLabels(), key)
		case "metadata.annotations":
			return key == "" || slices.Contains(lateAnnotations(), key)
		default:
			return false
		}
	})
}
