package taskrun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/pod"
	"millrace/reconcile/variables"
)

// WaitingPod builds the pod that waits for run, a TaskRun that does not exist yet and has
// variables.Pending in place of each unknown value. The pod has no owner. WaitingPod returns nil if
// the task cannot be prestarted. It resolves the Task as the real run will. To pass on the PipelineRun's
// crds.PrestartSharedFiles, set crds.AnnotationPrestart on run.
//
// WaitingPod writes nothing, but may read Secrets and images. It is safe for concurrent use.
func (r *Reconciler) WaitingPod(ctx context.Context, run *crds.TaskRun) (*corev1.Pod, error) {
	o := &observation{config: r.currentConfig()}
	if _, ok := r.deps.Client.(Adopter); !ok || !o.config.managesRun(run) {
		return nil, nil //nolint:nilnil // an ineligible task is not an error
	}
	if err := observePredictedRun(ctx, r, run, o); err != nil {
		return nil, err
	}
	p := makePlan(*o, time.Now(), o.config)
	if len(p.Lookups) > 0 && !slices.ContainsFunc(p.Lookups, func(image string) bool { return strings.Contains(image, variables.Pending) }) {
		if err := r.lookUpImages(ctx, o, p.Lookups); err != nil {
			return nil, err
		}
		p = makePlan(*o, time.Now(), o.config)
	}
	for _, action := range p.Actions {
		if create, ok := action.(plan.CreatePod); ok {
			if applies, err := r.mayApplyFSGroup(ctx, create.Pod, o.config.OpenShift); applies {
				return nil, err
			}
			return create.Pod, nil
		}
	}
	return nil, nil //nolint:nilnil // an ineligible task is not an error
}

// observePredictedRun reads the inputs of a pod. It keeps no state and records no events, because
// the run may never exist.
func observePredictedRun(ctx context.Context, r *Reconciler, run *crds.TaskRun, o *observation) error {
	raw, err := json.Marshal(run) // copy the run, because loading its Task sets defaults in it
	if err == nil {
		err = json.Unmarshal(raw, &o.Run)
	}
	if err != nil {
		return fmt.Errorf("copy the TaskRun to prestart its pod: %w", err)
	}
	// The UID is unknown too. It must still be unique, because it is the key of background lookups.
	o.Run.UID = types.UID(variables.Pending + "-" + run.Namespace + "." + run.Name)
	if parent := metav1.GetControllerOf(run); parent != nil {
		o.Run.UID += "." + parent.UID
	}
	o.Run.CreationTimestamp, o.Predicted = metav1.Now(), true
	if o.MayShareFiles = o.Run.Annotations[crds.AnnotationPrestart] == crds.PrestartSharedFiles; o.MayShareFiles {
		delete(o.Run.Annotations, crds.AnnotationPrestart) // the real TaskRun lacks it
	}
	mode, _ := r.modeSelector.selectMode(o.config.Mode, run.Namespace, time.Now())
	o.ImageVolume, o.Images = mode == ModeImageVolume, map[string]pod.ImageLookup{}
	if err := (definitionLoader{&r.deps, func(*crds.TaskRun, string, string, string) {}}).observeTask(ctx, o); err != nil {
		return err
	}
	if err := r.observeCaches(ctx, o); err != nil {
		return err
	}
	r.observePreviousNode(o)
	if o.LimitRanges, err = r.deps.Caches.LimitRanges(run.Namespace); err != nil {
		return fmt.Errorf("read LimitRanges: %w", err)
	}
	return secretReader{&r.deps, &runStore{}, func(*crds.TaskRun, string, string, string) {}}.observeCredentials(ctx, o)
}

// Adopter is an optional extension of Client for prestarted pods. If the Client lacks it, no task is
// prestarted. Both methods return NotFound for a missing pod and Conflict for a changed one.
type Adopter interface {
	// AdoptPod applies a JSON merge patch and returns the pod as the API server stored it.
	AdoptPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error)
	// DiscardPod deletes the pod without a grace period, if it has this UID and resource version.
	DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error
}

// AdoptPod implements Adopter.
func (c *APIClient) AdoptPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, c.podRequest(c.coreClient.Patch(types.MergePatchType), key).Body(patch).Do(ctx).Into(pod)
}

// DiscardPod implements Adopter.
func (c *APIClient) DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version}}
	return c.podRequest(c.coreClient.Delete(), key).Body(options).Do(ctx).Error()
}

var errNoAdopter = errors.New("cannot adopt the run's waiting pod: the Client must implement Adopter")

// adoptPod adopts the waiting pod. If that fails with a known outcome, it reads the pod for the next
// plan: the kubelet may have updated it, or an earlier reconcile may have adopted it.
func adoptPod(ctx context.Context, r *Reconciler, key types.NamespacedName, o *observation, a plan.AdoptPod) (replan bool, err error) {
	client, ok := r.deps.Client.(Adopter)
	if !ok {
		return false, errNoAdopter
	}
	if err := r.inFlight.Check(key, o.Run.UID); err != nil {
		return false, err
	}
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{
			"uid": a.UID, "resourceVersion": a.Version, "ownerReferences": a.Owners,
			"labels": a.Labels, "annotations": a.Annotations,
		},
		"spec": map[string]any{"activeDeadlineSeconds": a.Deadline},
	})
	if err != nil {
		return false, fmt.Errorf("encode patch: %w", err)
	}
	adopted, err := client.AdoptPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, patch)
	switch {
	case err == nil:
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, adopted.ResourceVersion)
		o.setPod(adopted)
		r.runStates.syncObservation(key, o) // the steps may start now, so record that they must not run again
		return false, nil
	case call.UnlessGone(err) == nil:
	case call.IsAnswer(err), call.WebhookAway(err):
		o.AdoptErr = err
	default:
		return false, err
	}
	return true, r.rereadPod(ctx, key, o)
}

// refreshPod ignores a rejection, because the kubelet catches up eventually.
func refreshPod(ctx context.Context, r *Reconciler, key types.NamespacedName, a plan.RefreshPod) error {
	client, ok := r.deps.Client.(Adopter)
	if !ok {
		return nil
	}
	err := r.annotatePod(ctx, client, key, a, map[string]*string{})
	if err != nil && (call.IsAnswer(err) || call.WebhookAway(err)) {
		return nil
	}
	return err
}

// annotatePod sets crds.AnnotationReleasedAt together with other annotations.
func (r *Reconciler) annotatePod(ctx context.Context, client Adopter, key types.NamespacedName, a plan.RefreshPod, annotations map[string]*string) error {
	annotations[crds.AnnotationReleasedAt] = a.ReleasedAt
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": a.UID, "annotations": annotations}})
	if err != nil {
		return fmt.Errorf("encode patch: %w", err)
	}
	refreshed, err := client.AdoptPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, patch)
	if err == nil {
		r.deps.Gate.Wrote(key, r.deps.Caches.Pods, refreshed.ResourceVersion)
	}
	return err
}

func discardPod(ctx context.Context, r *Reconciler, key types.NamespacedName, o *observation, a plan.DiscardPod) (replan bool, err error) {
	client, ok := r.deps.Client.(Adopter)
	if !ok {
		return false, errNoAdopter
	}
	switch err := client.DiscardPod(ctx, types.NamespacedName{Namespace: key.Namespace, Name: a.Name}, a.UID, a.Version); {
	case err == nil:
		klog.FromContext(ctx).V(2).Info("Deleted a waiting pod instead of adopting it", "pod", a.Name, "because", a.Because)
		o.Waiting = nil
		return false, nil
	case apierrors.IsNotFound(err), apierrors.IsConflict(err):
		return true, r.rereadPod(ctx, key, o)
	default:
		return false, err
	}
}
