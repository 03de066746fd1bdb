package taskrun

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/internal/formats/layout"
	"millrace/reconcile/call"
)

// Client makes this package's API calls. They are idempotent and return apimachinery API errors.
type Client interface {
	runclient.Client

	GetPod(ctx context.Context, key types.NamespacedName) (*corev1.Pod, error)
	GetServiceAccount(ctx context.Context, key types.NamespacedName) (*corev1.ServiceAccount, error)
	GetSecret(ctx context.Context, key types.NamespacedName) (*corev1.Secret, error)
	// ReadLog returns at most limit bytes of a container's log.
	ReadLog(ctx context.Context, pod types.NamespacedName, container string, limit int64) ([]byte, error)
	// Warning returns the latest warning event for the object with this UID, or "".
	Warning(ctx context.Context, namespace string, uid types.UID) (string, error)
	// PatchTaskRun and PatchTaskRunStatus apply a JSON merge patch.
	PatchTaskRun(ctx context.Context, key types.NamespacedName, patch []byte) (resourceVersion string, err error)
	PatchTaskRunStatus(ctx context.Context, key types.NamespacedName, patch []byte) (resourceVersion string, err error)
	// CreatePod returns the pod as the API server stored it.
	CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error)
	// TryPod returns the error that CreatePod would return, and stores nothing.
	TryPod(ctx context.Context, pod *corev1.Pod) error
	// PodHistory returns the changes of the pods with this name after a resource version, and the version that they reach.
	// It returns runclient.ErrNoHistory if some are unknown.
	PodHistory(ctx context.Context, key types.NamespacedName, since string) (events []PodEvent, until string, err error)
	// HasClaim reports whether the PVC exists and is not being deleted.
	HasClaim(ctx context.Context, key types.NamespacedName) (bool, error)
	// DeletePod deletes the pod if it has this UID; a missing or replaced pod is not an error. If
	// version is set, a changed or replaced pod is a conflict. DeletePod returns a resource version
	// only if the pod is still terminating.
	DeletePod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) (resourceVersion string, err error)
	// StopPod stops the containers and keeps the pod. It ignores a missing or replaced pod.
	StopPod(ctx context.Context, key types.NamespacedName, uid types.UID) (resourceVersion string, err error)
	// MarkPodReady sets the tekton.dev/ready annotation if the pod still has this UID.
	MarkPodReady(ctx context.Context, key types.NamespacedName, uid types.UID) (resourceVersion string, err error)
	// PatchPod applies a JSON merge patch and returns the pod as the API server stored it.
	// It returns NotFound for a missing pod and Conflict for a changed one.
	PatchPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error)
	// DiscardPod deletes the pod without a grace period, if it has this UID and resource version. Its errors are those of PatchPod.
	DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error
	// GetBoundVolume returns the PersistentVolume of a PVC, or an empty one if the PVC is not bound.
	GetBoundVolume(ctx context.Context, claim types.NamespacedName) (*corev1.PersistentVolume, error)
	// MergeRequestStatus applies a JSON merge patch to the status of a ResolutionRequest.
	MergeRequestStatus(ctx context.Context, key types.NamespacedName, patch []byte) error
}

// APIClient implements Client with REST calls. Like the client that it embeds, it never retries.
type APIClient struct{ runclient.APIClient }

var _ Client = (*APIClient)(nil)

// NewAPIClient returns an APIClient for tekton.dev/v1 and the core group. core may use protobuf.
func NewAPIClient(tekton rest.Interface, core typedcorev1.CoreV1Interface) *APIClient {
	return &APIClient{runclient.NewAPIClient(tekton, core.RESTClient())}
}

// PatchTaskRun patches a TaskRun's metadata or spec.
func (c *APIClient) PatchTaskRun(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	return c.patchTaskRun(ctx, key, patch)
}

// PatchTaskRunStatus patches a TaskRun's status subresource.
func (c *APIClient) PatchTaskRunStatus(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	return c.patchTaskRun(ctx, key, patch, "status")
}

func (c *APIClient) patchTaskRun(ctx context.Context, key types.NamespacedName, patch []byte, subresource ...string) (string, error) {
	return runclient.Write(ctx, c.Tekton().Patch(types.MergePatchType).Namespace(key.Namespace).Resource(crds.ResourceTaskRuns).Name(key.Name).
		SubResource(subresource...), patch)
}

// GetPod implements [Client], bypassing the cache. The pod is not nil even after an error.
func (c *APIClient) GetPod(ctx context.Context, key types.NamespacedName) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, c.podRequest(c.Core().Get(), key).Do(ctx).Into(pod)
}

// GetServiceAccount implements [Client]. The result is not nil even after an error.
func (c *APIClient) GetServiceAccount(ctx context.Context, key types.NamespacedName) (*corev1.ServiceAccount, error) {
	account := &corev1.ServiceAccount{}
	return account, c.Core().Get().MaxRetries(0).Namespace(key.Namespace).Resource("serviceaccounts").Name(key.Name).Do(ctx).Into(account)
}

// GetSecret implements [Client]. The result is not nil even after an error.
func (c *APIClient) GetSecret(ctx context.Context, key types.NamespacedName) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	return secret, c.Core().Get().MaxRetries(0).Namespace(key.Namespace).Resource("secrets").Name(key.Name).Do(ctx).Into(secret)
}

// ReadLog returns the first limit bytes of a container's log.
func (c *APIClient) ReadLog(ctx context.Context, pod types.NamespacedName, container string, limit int64) ([]byte, error) {
	return call.Body(c.podRequest(c.Core().Get(), pod).SubResource("log").Param("container", container).
		Param("limitBytes", strconv.FormatInt(limit, 10)).Do(ctx))
}

// Warning returns the latest warning event for an object, in the form of [kubetext.Warning]. The request is slow in a namespace with many events.
func (c *APIClient) Warning(ctx context.Context, namespace string, uid types.UID) (string, error) {
	events := &corev1.EventList{}
	err := c.Core().Get().MaxRetries(0).Namespace(namespace).Resource("events").
		Param("fieldSelector", "involvedObject.uid="+string(uid)+",type="+corev1.EventTypeWarning).Do(ctx).Into(events)
	if err != nil || len(events.Items) == 0 {
		return "", err
	}
	last := slices.MaxFunc(events.Items, func(a, b corev1.Event) int { return eventTime(a).Compare(eventTime(b)) })
	return kubetext.Warning(last), nil
}

// eventTime returns when an event was last observed, for both the old and the new event format.
func eventTime(e corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	default:
		return e.EventTime.Time
	}
}

// CreatePod creates a pod. If the pod is large, a second request shortens its managedFields.
func (c *APIClient) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	created := &corev1.Pod{}
	err := c.Core().Post().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Body(pod).Do(ctx).Into(created)
	if err == nil {
		c.disownImmutableFields(ctx, created)
	}
	return created, err
}

// TryPod sends a pod through admission as a dry run, so nothing is stored.
func (c *APIClient) TryPod(ctx context.Context, pod *corev1.Pod) error {
	return c.Core().Post().MaxRetries(0).Namespace(pod.Namespace).Resource("pods").Param("dryRun", metav1.DryRunAll).Body(pod).Do(ctx).Error()
}

// HasClaim reports whether a PVC exists and is not being deleted.
func (c *APIClient) HasClaim(ctx context.Context, key types.NamespacedName) (bool, error) {
	claim := &corev1.PersistentVolumeClaim{}
	err := c.Core().Get().MaxRetries(0).Namespace(key.Namespace).Resource("persistentvolumeclaims").Name(key.Name).Do(ctx).Into(claim)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("get PersistentVolumeClaim: %w", err)
	}
	return claim.DeletionTimestamp == nil, nil
}

// DeletePod deletes a pod with the grace period from the pod's spec.
func (c *APIClient) DeletePod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) (string, error) {
	options := &metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &uid}}
	if version != "" {
		options.Preconditions.ResourceVersion = &version
	}
	result := c.podRequest(c.Core().Delete(), key).Body(options).Do(ctx)
	if err := result.Error(); version != "" && apierrors.IsConflict(err) {
		return "", err
	}
	return podResourceVersion(result)
}

// StopPod lowers activeDeadlineSeconds, so the kubelet kills the containers and keeps the logs.
func (c *APIClient) StopPod(ctx context.Context, key types.NamespacedName, uid types.UID) (string, error) {
	return c.patchPodIfExists(ctx, key, map[string]any{
		"metadata": map[string]any{"uid": uid},
		"spec":     map[string]any{"activeDeadlineSeconds": layout.StopDeadline},
	})
}

// MarkPodReady sets the annotation tekton.dev/ready.
func (c *APIClient) MarkPodReady(ctx context.Context, key types.NamespacedName, uid types.UID) (string, error) {
	return c.patchPodIfExists(ctx, key, map[string]any{
		"metadata": map[string]any{"uid": uid, "annotations": map[string]string{crds.AnnotationReady: crds.ReadyValue}},
	})
}

func (c *APIClient) patchPodIfExists(ctx context.Context, key types.NamespacedName, mergePatch map[string]any) (string, error) {
	patch, err := json.Marshal(mergePatch)
	if err != nil {
		return "", fmt.Errorf("encode patch: %w", err)
	}
	result := c.podRequest(c.Core().Patch(types.MergePatchType), key).Body(patch).Do(ctx)
	if err := result.Error(); apierrors.IsConflict(err) {
		return "", err // report the conflict: the patch was not applied, and the pod may still need it
	}
	return podResourceVersion(result)
}

// podResourceVersion returns the resource version in a response, or "" if the pod no longer exists.
func podResourceVersion(result rest.Result) (string, error) {
	object, err := result.Get()
	if pod, ok := object.(*corev1.Pod); err == nil && ok {
		return pod.ResourceVersion, nil
	}
	return "", call.UnlessGone(err)
}

func (c *APIClient) podRequest(request *rest.Request, key types.NamespacedName) *rest.Request {
	return request.MaxRetries(0).Namespace(key.Namespace).Resource("pods").Name(key.Name)
}

// PatchPod applies a JSON merge patch. Unlike StopPod and MarkPodReady, it returns NotFound for a missing pod.
func (c *APIClient) PatchPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, c.podRequest(c.Core().Patch(types.MergePatchType), key).Body(patch).Do(ctx).Into(pod)
}

// DiscardPod deletes a pod without a grace period.
func (c *APIClient) DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error {
	options := &metav1.DeleteOptions{GracePeriodSeconds: new(int64(0)), Preconditions: &metav1.Preconditions{UID: &uid, ResourceVersion: &version}}
	return c.podRequest(c.Core().Delete(), key).Body(options).Do(ctx).Error()
}

// GetBoundVolume reads a PVC, and then its PersistentVolume.
func (c *APIClient) GetBoundVolume(ctx context.Context, key types.NamespacedName) (*corev1.PersistentVolume, error) {
	claim, volume := &corev1.PersistentVolumeClaim{}, &corev1.PersistentVolume{}
	err := c.Core().Get().MaxRetries(0).Namespace(key.Namespace).Resource("persistentvolumeclaims").Name(key.Name).Do(ctx).Into(claim)
	if err != nil || claim.Spec.VolumeName == "" {
		return volume, err
	}
	return volume, c.Core().Get().MaxRetries(0).Resource("persistentvolumes").Name(claim.Spec.VolumeName).Do(ctx).Into(volume)
}

// MergeRequestStatus patches the status of a ResolutionRequest.
func (c *APIClient) MergeRequestStatus(ctx context.Context, key types.NamespacedName, patch []byte) error {
	_, err := runclient.Write(ctx, c.Tekton().Patch(types.MergePatchType).AbsPath(resolution.RequestPath(key.Namespace, key.Name), "status"), patch)
	return err
}

// A PodEvent is one change of a pod.
type PodEvent = runclient.Change[corev1.Pod]

// PodHistory replays the changes of the pods with this name.
func (c *APIClient) PodHistory(ctx context.Context, key types.NamespacedName, since string) (events []PodEvent, until string, _ error) {
	return runclient.History[corev1.Pod](ctx, func() *rest.Request {
		return c.Core().Get().Namespace(key.Namespace).Resource("pods").Param("fieldSelector", "metadata.name="+key.Name)
	}, since)
}
