package planner

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/layout"
)

// FuzzLabelsAndAnnotations checks that user metadata cannot change a pod's name, owner or identifying labels.
func FuzzLabelsAndAnnotations(f *testing.F) {
	for _, key := range []string{crds.LabelTaskRun, crds.LabelTaskRunUID, crds.LabelTask, layout.LabelManagedBy, crds.AnnotationReady,
		corev1.LastAppliedConfigAnnotation, crds.AnnotationRelease, "pipeline.tekton.dev/pipeline-task-on-error", "x"} {
		f.Add(key, "a-value", key, "another")
		f.Add(key, "", "y", "\x00/é")
	}
	f.Fuzz(func(t *testing.T, key, value, other, text string) {
		run := &crds.TaskRun{Namespace: "n", Name: "run", UID: "u",
			Labels: map[string]string{key: value}, Annotations: map[string]string{other: text}}
		task := &crds.Task{Name: "task", Labels: map[string]string{key: text, other: value},
			Annotations: map[string]string{key: value, other: value}}
		run.Spec.TaskRef = &crds.TaskRef{Name: "task"}

		built, err := pod.Build(pod.Input{Run: run, Spec: &crds.TaskSpec{Steps: []crds.Step{{Script: "x"}}}, Config: pod.Config{Release: "abcdef0"}})
		if err != nil {
			return // the input gave a millrace.dev annotation an invalid value
		}
		meta := built.Pod.ObjectMeta
		if meta.Name != "run-pod" || meta.Labels[crds.LabelTaskRun] != "run" || meta.Labels[crds.LabelTaskRunUID] != "u" ||
			meta.Annotations[crds.AnnotationRelease] != "abcdef0" {
			t.Errorf("%+v", meta)
		}
		if len(meta.OwnerReferences) != 1 || meta.OwnerReferences[0].UID != "u" || meta.OwnerReferences[0].Name != "run" {
			t.Errorf("the pod is owned by %+v", meta.OwnerReferences)
		}
		if _, has := meta.Annotations[corev1.LastAppliedConfigAnnotation]; has {
			t.Error("the pod inherited kubectl's last-applied-configuration")
		}
		before := run.DeepCopy() // DeepCopy is promoted from ObjectMeta, so it copies only the metadata
		if taken := inheritedMetadata(&Observation{Run: run, Task: task}, pod.Config{}); taken != nil {
			for k := range taken.Labels {
				if _, own := before.Labels[k]; own && k != crds.LabelTask {
					t.Errorf("the Task's label %q takes the place of the run's", k)
				}
			}
			for k := range taken.Annotations {
				if _, own := before.Annotations[k]; own || k == corev1.LastAppliedConfigAnnotation {
					t.Errorf("the Task's annotation %q is taken over", k)
				}
			}
		}
		if diff := cmp.Diff(before, &run.ObjectMeta); diff != "" {
			t.Errorf("the run was changed: %s", diff)
		}
		yes := true
		pod := &corev1.Pod{Namespace: "n", Name: "run-pod", Labels: run.Labels, Annotations: run.Annotations,
			OwnerReferences: []metav1.OwnerReference{{Kind: crds.KindTaskRun, Name: "run", UID: types.UID(text), Controller: &yes}}}
		if is := podOwnership(pod, run) == ownedByRun; is != (text == "u") {
			t.Errorf("a pod of the run with UID %q is taken for ours: %t", text, is)
		}
	})
}
