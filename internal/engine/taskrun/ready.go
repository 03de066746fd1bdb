package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/reconcile/call"
)

// submitPod creates the pod. The ready annotation lets the first step start. A pod without sidecars is created with it, which saves a later patch.
// If a webhook injects a sidecar, the admission policy crds.PolicySidecars rejects that pod, and submitPod retries without the annotation.
// Setting the annotation in a mutating webhook would make the API server call the other webhooks twice.
func (p *Pass) submitPod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	first := pod
	canStartAtOnce := status.NeedsReadyAnnotation(pod) && !hasSidecar(pod)
	if installed := p.r.parts.SidecarPolicyInstalled; canStartAtOnce && installed != nil && installed() {
		first = pod.DeepCopy()
		first.Annotations[crds.AnnotationReady], first.Annotations[crds.AnnotationNoSidecars] = crds.ReadyValue, "true"
	}
	created, err := p.API.CreatePod(ctx, first)
	if !kubetext.IsFromPolicy(err, crds.PolicySidecars) {
		return created, err
	}
	pod = pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, crds.AnnotationNoSidecars, "false")
	return p.API.CreatePod(ctx, pod)
}

// hasSidecar reports whether any container but a step may run alongside the steps. The policy in
// manifests/base/policy.yaml makes the same test.
func hasSidecar(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return !layout.IsStep(c.Name) }) ||
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.RestartPolicy != nil })
}

// releasePod lets the first step of a pod start that had to wait for its sidecars. It also schedules a planner.RefreshPod.
func (p *Pass) releasePod(ctx context.Context, a planner.MarkPodReady) error {
	return p.annotatePod(ctx, a.Name, a.UID, map[string]*string{
		crds.AnnotationReady: new(crds.ReadyValue), crds.AnnotationReleasedAt: new(planner.ReleasedAt(p.plannedAt)),
	})
}

func (p *Pass) markPodReady(ctx context.Context, name string, uid types.UID) error {
	version, err := p.API.MarkPodReady(ctx, p.Named(name), uid)
	p.WrotePod(version)
	return err
}

// touchPod ignores a rejection, because the kubelet catches up eventually.
func (p *Pass) touchPod(ctx context.Context, a planner.RefreshPod) error {
	err := p.annotatePod(ctx, a.Name, a.UID, map[string]*string{crds.AnnotationReleasedAt: a.ReleasedAt})
	if err != nil && (call.IsAnswer(err) || kubetext.IsWebhookUnavailable(err)) {
		return nil
	}
	return err
}

func (p *Pass) annotatePod(ctx context.Context, name string, uid types.UID, annotations map[string]*string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": uid, "annotations": annotations}})
	if err != nil {
		return fmt.Errorf("encode patch: %w", err)
	}
	annotated, err := p.API.PatchPod(ctx, p.Named(name), patch)
	if err == nil {
		p.WrotePod(annotated.ResourceVersion)
	}
	return err
}
