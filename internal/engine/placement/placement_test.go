package placement

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func TestPodGetsAffinityToCoscheduledPodsOrTheAffinityAssistant(t *testing.T) {
	own := &corev1.Affinity{PodAffinity: &corev1.PodAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
			{LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "db"}}, TopologyKey: corev1.LabelHostname},
		},
	}}
	for _, tc := range []struct {
		group, assistant string
		affinity         *corev1.Affinity
		want             string
	}{
		{"", "", nil, "[]"},
		{"g", "", nil, "[millrace.dev/coschedule=g]"},
		{"", "a", own, "[app=db app.kubernetes.io/component=affinity-assistant,app.kubernetes.io/instance=a]"},
		{"g", "", own, "[app=db]"},
	} {
		pod := &corev1.Pod{Spec: corev1.PodSpec{Affinity: tc.affinity}}
		pod.Labels, pod.Annotations = map[string]string{LabelGroup: tc.group}, map[string]string{AnnotationAssistant: tc.assistant}
		Apply(pod, "")
		var got []string
		if pod.Spec.Affinity != nil {
			for _, term := range pod.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution {
				got = append(got, metav1.FormatLabelSelector(term.LabelSelector))
			}
		}
		if fmt.Sprint(got) != tc.want {
			t.Errorf("got %v, want %s", got, tc.want)
		}
	}
}

func TestRunPodTemplateOverridesAffinityAssistantDefaults(t *testing.T) {
	c := Config{Mode: Isolate, Template: &Template{NodeSelector: map[string]string{"pool": "default"}, PriorityClassName: new("low")}}
	run := &crds.PipelineRun{}
	run.Spec.TaskRunTemplate = crds.PipelineTaskRunTemplate{ServiceAccountName: "ci",
		PodTemplate: &crds.PodTemplate{NodeSelector: map[string]string{"pool": "gpu"}}}
	pod := c.Assistant(run, metav1.OwnerReference{}, []string{"disk"}).Spec.Template.Spec
	got := fmt.Sprintln(pod.NodeSelector, pod.PriorityClassName, pod.ServiceAccountName, pod.Volumes[0].PersistentVolumeClaim.ClaimName,
		len(pod.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution))
	if want := "map[pool:gpu] low ci disk 1\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCoscheduledPodPrefersTheNodeOfEarlierPods(t *testing.T) {
	pod := &corev1.Pod{Labels: map[string]string{LabelGroup: "g"}}
	Apply(pod, "n1")
	preferred := pod.Spec.Affinity.NodeAffinity.PreferredDuringSchedulingIgnoredDuringExecution
	if got := fmt.Sprint(preferred); got != "[{100 {[] [{metadata.name In [n1]}]}}]" {
		t.Errorf("the preferred nodes are %s, want n1 with the weight 100", got)
	}
	if pod.Spec.Affinity.PodAntiAffinity != nil || pod.Spec.TopologySpreadConstraints != nil {
		t.Error("the pod avoids other groups, which would cancel the preference")
	}
}

func TestFirstPodOfAGroupSpreadsUnlessItHasItsOwnConstraint(t *testing.T) {
	own := corev1.TopologySpreadConstraint{MaxSkew: 3, TopologyKey: corev1.LabelHostname, WhenUnsatisfiable: corev1.ScheduleAnyway}
	for wantSkew, constraints := range map[int32][]corev1.TopologySpreadConstraint{1: nil, 3: {own}} {
		pod := &corev1.Pod{Labels: map[string]string{LabelGroup: "g"}}
		pod.Spec.TopologySpreadConstraints = constraints
		Apply(pod, "")
		if got := pod.Spec.TopologySpreadConstraints; len(got) != 1 || got[0].MaxSkew != wantSkew || pod.Spec.Affinity.PodAntiAffinity != nil {
			t.Errorf("got the constraints %v and %v, want one with maxSkew %d and no anti-affinity", got, pod.Spec.Affinity.PodAntiAffinity, wantSkew)
		}
	}
}
