package placement

import (
	"cmp"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

const (
	labelComponent     = "app.kubernetes.io/component"
	assistantComponent = "affinity-assistant"
)

// AssistantName returns Tekton's name for the affinity assistant of a workspace, or of the whole
// run if workspace is empty.
func AssistantName(run, workspace string) string {
	return assistantComponent + "-" + shortHash(workspace+run)
}

func assistantLabels(name string) map[string]string {
	return map[string]string{labelComponent: assistantComponent, "app.kubernetes.io/instance": name}
}

// Template is the affinity assistant's pod template, from default-affinity-assistant-pod-template.
type Template struct {
	NodeSelector       map[string]string             `json:"nodeSelector,omitempty"`
	Tolerations        []corev1.Toleration           `json:"tolerations,omitempty"`
	ImagePullSecrets   []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`
	SecurityContext    *corev1.PodSecurityContext    `json:"securityContext,omitempty"`
	PriorityClassName  *string                       `json:"priorityClassName,omitempty"`
	ServiceAccountName string                        `json:"serviceAccountName,omitempty"`
}

// Config selects how pods are placed. The zero value is the mode Workspaces.
type Config struct {
	Mode     string
	Image    string // an image that contains the entrypoint binary
	Template *Template
	NonRoot  bool // the assistant runs as non-root even if its pod template specifies root

	// OpenShift, if true, omits the assistant pod's seccomp profile, because the SCC pipelines-scc forbids one. It has no effect if NonRoot is true.
	OpenShift bool
}

// PerRun reports whether each PipelineRun gets an affinity assistant.
func (c Config) PerRun() bool { return c.Mode == PipelineRuns || c.Mode == Isolate }

// Assistant returns the affinity assistant StatefulSet of run. Its pod mounts the PVCs in claims,
// so that the scheduler picks a node that can mount all of them.
func (c Config) Assistant(run *crds.PipelineRun, owner metav1.OwnerReference, claims []string) *appsv1.StatefulSet {
	name, pod := AssistantName(run.Name, ""), c.podSpec(run.Spec.TaskRunTemplate)
	for i, claim := range claims {
		pod.Volumes = append(pod.Volumes, corev1.Volume{
			Name:                  "workspace-" + strconv.Itoa(i),
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		})
	}
	podLabels := labels.Merge(run.Labels, assistantLabels(name))
	podLabels[crds.LabelPipelineRun] = run.Name
	return &appsv1.StatefulSet{
		APIVersion: "apps/v1", Kind: "StatefulSet",
		Namespace: run.Namespace, Name: name, Labels: podLabels, OwnerReferences: []metav1.OwnerReference{owner},
		Spec: appsv1.StatefulSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: assistantLabels(name)},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: podLabels}, Spec: pod},
		},
	}
}

func (c Config) podSpec(run crds.PipelineTaskRunTemplate) corev1.PodSpec {
	defaults := cmp.Or(c.Template, &Template{})
	t := defaulting.MergePodTemplate(run.PodTemplate, &crds.PodTemplate{
		NodeSelector: defaults.NodeSelector, Tolerations: defaults.Tolerations, ImagePullSecrets: defaults.ImagePullSecrets,
		SecurityContext: defaults.SecurityContext, PriorityClassName: defaults.PriorityClassName,
	})
	affinity := cmp.Or(t.Affinity.DeepCopy(), &corev1.Affinity{})
	addAntiAffinity(affinity, c.Mode == Isolate, metav1.LabelSelector{MatchLabels: map[string]string{labelComponent: assistantComponent}})
	// The same resources as Tekton's affinity assistant.
	resources := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("100Mi")}
	asRoot := t.SecurityContext != nil && t.SecurityContext.RunAsUser != nil && *t.SecurityContext.RunAsUser == 0
	var user *int64
	if asRoot && c.NonRoot {
		asRoot, user = false, new(int64(65532)) // the user of the entrypoint image
	}
	seccomp := &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}
	if c.OpenShift && !c.NonRoot {
		seccomp = nil
	}
	return corev1.PodSpec{
		NodeSelector: t.NodeSelector, Tolerations: t.Tolerations, Affinity: affinity,
		ImagePullSecrets: t.ImagePullSecrets, SecurityContext: t.SecurityContext,

		PriorityClassName:            *cmp.Or(t.PriorityClassName, new("")),
		ServiceAccountName:           cmp.Or(defaults.ServiceAccountName, run.ServiceAccountName),
		AutomountServiceAccountToken: new(false),
		Containers: []corev1.Container{{
			Name: assistantComponent, Image: c.Image, ImagePullPolicy: corev1.PullIfNotPresent,
			Command:   []string{"/entrypoint", "pause"},
			Resources: corev1.ResourceRequirements{Requests: resources, Limits: resources},
			SecurityContext: &corev1.SecurityContext{
				AllowPrivilegeEscalation: new(false), RunAsNonRoot: new(!asRoot), RunAsUser: user, ReadOnlyRootFilesystem: new(true),
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: seccomp,
			},
		}},
	}
}
