package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/runclient"
	"millrace/reconcile/call"
)

// Client makes this package's API calls, all of which are idempotent. Errors are, or wrap,
// apimachinery status errors. An object that cannot be decoded gives a *call.UnreadableError.
type Client interface {
	runclient.Client

	GetPipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error)
	GetPipeline(ctx context.Context, key types.NamespacedName) (*crds.Pipeline, error)
	GetCustomRun(ctx context.Context, key types.NamespacedName) (*crds.CustomRun, error)
	// The List methods select children by their PipelineRun label. If some items cannot be decoded,
	// they return the other items together with the error.
	ListTaskRuns(ctx context.Context, run types.NamespacedName) ([]crds.TaskRun, error)
	ListCustomRuns(ctx context.Context, run types.NamespacedName) ([]crds.CustomRun, error)
	ListPipelineRuns(ctx context.Context, run types.NamespacedName) ([]crds.PipelineRun, error)
	// ChildHistory returns the changes of those children of one kind after a resource version, or runclient.ErrNoHistory.
	ChildHistory(ctx context.Context, kind string, run types.NamespacedName, since string) ([]runclient.Change[metav1.PartialObjectMetadata], error)
	PatchPipelineRun(ctx context.Context, key types.NamespacedName, patch []byte) (resourceVersion string, err error)
	PatchPipelineRunStatus(ctx context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (resourceVersion string, err error)
	CreateTaskRun(ctx context.Context, run *crds.TaskRun) (resourceVersion string, err error)
	CreateCustomRun(ctx context.Context, run *crds.CustomRun) (resourceVersion string, err error)
	CreatePipelineRun(ctx context.Context, run *crds.PipelineRun) (resourceVersion string, err error)
	// TryChild creates a child as a dry run.
	TryChild(ctx context.Context, kind string, child metav1.Object) error
	// The Cancel and End methods set a child's spec.status and message. They return NotFound if
	// the child is gone, Invalid if it has another UID, and Conflict if it has another version.
	CancelTaskRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (resourceVersion string, err error)
	CancelCustomRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (resourceVersion string, err error)
	EndPipelineRun(ctx context.Context, key types.NamespacedName, uid types.UID, version string,
		as crds.PipelineRunSpecStatus, message string) (resourceVersion string, err error)

	// SelectPipelineRuns lists the runs that a run is compared with before it reuses tasks.
	SelectPipelineRuns(ctx context.Context, namespace, labelSelector string) ([]crds.PipelineRun, error)
	// PatchRequestStatus stores a resolved Task or Pipeline in the status of a ResolutionRequest, so that the run keeps using that version.
	PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error

	// The Object methods manage a run's PersistentVolumeClaims and StatefulSets.
	// PatchObject and DeleteObject fail with a conflict if the object has changed.
	GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error)
	CreateObject(ctx context.Context, kind string, object metav1.Object) error
	PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error
	DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error
}

// APIClient implements Client with REST calls. It does not retry.
type APIClient struct {
	runclient.APIClient

	tektonV1beta1 rest.Interface
}

var _ Client = (*APIClient)(nil)

// NewAPIClient takes clients for tekton.dev/v1, tekton.dev/v1beta1 and the core group.
func NewAPIClient(tekton, beta rest.Interface, core typedcorev1.CoreV1Interface) *APIClient {
	return &APIClient{APIClient: runclient.NewAPIClient(tekton, core.RESTClient()), tektonV1beta1: beta}
}

func withResourceName(request *rest.Request, resource string, key types.NamespacedName) *rest.Request {
	return request.Namespace(key.Namespace).Resource(resource).Name(key.Name)
}

func withPipelineRunSelector(request *rest.Request, resource string, run types.NamespacedName) *rest.Request {
	return request.Namespace(run.Namespace).Resource(resource).Param("labelSelector", crds.LabelPipelineRun+"="+run.Name)
}

func requestForKind(request *rest.Request, kind, namespace string) *rest.Request {
	switch kind {
	case planner.KindStatefulSet:
		return request.AbsPath("/apis/apps/v1").Namespace(namespace).Resource("statefulsets")
	case crds.KindResolutionRequest:
		return request.AbsPath("/apis", crds.APIVersionResolution).Namespace(namespace).Resource(crds.ResourceResolutionRequests)
	default:
		return request.AbsPath("/api/v1").Namespace(namespace).Resource("persistentvolumeclaims")
	}
}

// GetPipelineRun bypasses the cache, for a decision that a stale copy could get wrong.
func (c *APIClient) GetPipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	return call.Get[crds.PipelineRun](ctx, withResourceName(c.Tekton().Get(), crds.ResourcePipelineRuns, key), crds.KindPipelineRun)
}

// GetPipeline bypasses the cache, which may lack an edit that was made just before the run was created.
func (c *APIClient) GetPipeline(ctx context.Context, key types.NamespacedName) (*crds.Pipeline, error) {
	return call.Get[crds.Pipeline](ctx, withResourceName(c.Tekton().Get(), crds.ResourcePipelines, key), crds.KindPipeline)
}

// GetCustomRun bypasses the cache. It uses v1beta1, the only version of that kind.
func (c *APIClient) GetCustomRun(ctx context.Context, key types.NamespacedName) (*crds.CustomRun, error) {
	return call.Get[crds.CustomRun](ctx, withResourceName(c.tektonV1beta1.Get(), crds.ResourceCustomRuns, key), crds.KindCustomRun)
}

// ListTaskRuns lists the TaskRuns that have a PipelineRun's label.
func (c *APIClient) ListTaskRuns(ctx context.Context, run types.NamespacedName) ([]crds.TaskRun, error) {
	return call.List[crds.TaskRun](ctx, withPipelineRunSelector(c.Tekton().Get(), crds.ResourceTaskRuns, run), crds.KindTaskRun)
}

// ListCustomRuns lists the CustomRuns that have a PipelineRun's label.
func (c *APIClient) ListCustomRuns(ctx context.Context, run types.NamespacedName) ([]crds.CustomRun, error) {
	return call.List[crds.CustomRun](ctx, withPipelineRunSelector(c.tektonV1beta1.Get(), crds.ResourceCustomRuns, run), crds.KindCustomRun)
}

// ListPipelineRuns lists the nested PipelineRuns that have a PipelineRun's label.
func (c *APIClient) ListPipelineRuns(ctx context.Context, run types.NamespacedName) ([]crds.PipelineRun, error) {
	return call.List[crds.PipelineRun](ctx, withPipelineRunSelector(c.Tekton().Get(), crds.ResourcePipelineRuns, run), crds.KindPipelineRun)
}

func (c *APIClient) childResource(kind string) (_ rest.Interface, resource string) {
	switch kind {
	case crds.KindCustomRun:
		return c.tektonV1beta1, crds.ResourceCustomRuns
	case crds.KindPipelineRun:
		return c.Tekton(), crds.ResourcePipelineRuns
	default:
		return c.Tekton(), crds.ResourceTaskRuns
	}
}

// TryChild creates a child as a dry run.
func (c *APIClient) TryChild(ctx context.Context, kind string, child metav1.Object) error {
	client, resource := c.childResource(kind)
	_, err := runclient.Create(ctx, client.Post().Namespace(child.GetNamespace()).Resource(resource).Param("dryRun", metav1.DryRunAll), child)
	return err
}

// ChildHistory replays the changes of the runs that have a PipelineRun's label.
func (c *APIClient) ChildHistory(ctx context.Context, kind string, run types.NamespacedName, since string,
) ([]runclient.Change[metav1.PartialObjectMetadata], error) {
	client, resource := c.childResource(kind)
	children := func() *rest.Request { return withPipelineRunSelector(client.Get(), resource, run) }
	changes, _, err := runclient.History[metav1.PartialObjectMetadata](ctx, children, since)
	return changes, err
}

// SelectPipelineRuns lists the PipelineRuns that match a label selector.
func (c *APIClient) SelectPipelineRuns(ctx context.Context, namespace, labelSelector string) ([]crds.PipelineRun, error) {
	request := c.Tekton().Get().Namespace(namespace).Resource(crds.ResourcePipelineRuns).Param("labelSelector", labelSelector)
	return call.List[crds.PipelineRun](ctx, request, crds.KindPipelineRun)
}

// PatchPipelineRun applies a JSON merge patch to a PipelineRun.
func (c *APIClient) PatchPipelineRun(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	return runclient.Write(ctx, withResourceName(c.Tekton().Patch(types.MergePatchType), crds.ResourcePipelineRuns, key), patch)
}

// PatchPipelineRunStatus patches the status subresource.
func (c *APIClient) PatchPipelineRunStatus(ctx context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (string, error) {
	return runclient.Write(ctx, withResourceName(c.Tekton().Patch(kind), crds.ResourcePipelineRuns, key).SubResource("status"), patch)
}

// CreateTaskRun returns the resourceVersion of the new child.
func (c *APIClient) CreateTaskRun(ctx context.Context, run *crds.TaskRun) (string, error) {
	return runclient.Create(ctx, c.Tekton().Post().Namespace(run.Namespace).Resource(crds.ResourceTaskRuns), run)
}

// CreateCustomRun returns the resourceVersion of the new child.
func (c *APIClient) CreateCustomRun(ctx context.Context, run *crds.CustomRun) (string, error) {
	return runclient.Create(ctx, c.tektonV1beta1.Post().Namespace(run.Namespace).Resource(crds.ResourceCustomRuns), run)
}

// CreatePipelineRun creates a nested run, and returns its resourceVersion.
func (c *APIClient) CreatePipelineRun(ctx context.Context, run *crds.PipelineRun) (string, error) {
	return runclient.Create(ctx, c.Tekton().Post().Namespace(run.Namespace).Resource(crds.ResourcePipelineRuns), run)
}

// PatchRequestStatus merges the whole status into the stored one, without a precondition.
func (c *APIClient) PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error {
	patch, err := json.Marshal(map[string]any{"status": request.Status})
	if err == nil {
		_, err = runclient.Write(ctx, c.Tekton().Patch(types.MergePatchType).AbsPath(resolution.RequestPath(request.Namespace, request.Name), "status"), patch)
	}
	return err
}

// WriteRequest implements resolution.PinSetClient.
func (c *APIClient) WriteRequest(ctx context.Context, patch types.PatchType, path string, body any) (*metav1.PartialObjectMetadata, error) {
	raw, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	request := c.Tekton().Post().SetHeader("Content-Type", "application/json")
	if patch != "" {
		request = c.Tekton().Patch(patch)
	}
	return call.Get[metav1.PartialObjectMetadata](ctx, request.AbsPath(path).Body(raw), crds.KindResolutionRequest)
}

// CancelTaskRun sets spec.status and spec.statusMessage. It fails with a conflict unless the child still has this UID and version.
func (c *APIClient) CancelTaskRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
	return patchCancel(ctx, withResourceName(c.Tekton().Patch(types.MergePatchType), crds.ResourceTaskRuns, key),
		uid, version, string(crds.TaskRunSpecStatusCancelled), message)
}

// CancelCustomRun asks the custom task's controller to stop, with the preconditions of CancelTaskRun.
func (c *APIClient) CancelCustomRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
	return patchCancel(ctx, withResourceName(c.tektonV1beta1.Patch(types.MergePatchType), crds.ResourceCustomRuns, key),
		uid, version, string(crds.CustomRunSpecStatusCancelled), message)
}

// EndPipelineRun sets a PipelineRun's spec.status, and stores the message in an annotation.
func (c *APIClient) EndPipelineRun(ctx context.Context, key types.NamespacedName, uid types.UID, version string, as crds.PipelineRunSpecStatus, message string,
) (string, error) {
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{"uid": uid, "resourceVersion": version, "annotations": map[string]string{crds.AnnotationStatusMessage: message}},
		"spec":     map[string]any{"status": as},
	})
	if err != nil {
		return "", fmt.Errorf("encode patch: %w", err)
	}
	return c.PatchPipelineRun(ctx, key, patch)
}

// patchCancel cancels a child run. Its preconditions protect a recreated or completed child.
func patchCancel(ctx context.Context, request *rest.Request, uid types.UID, version, status, message string) (string, error) {
	patch, err := json.Marshal(map[string]map[string]string{
		"metadata": {"uid": string(uid), "resourceVersion": version},
		"spec":     {"status": status, "statusMessage": message},
	})
	if err != nil {
		return "", fmt.Errorf("encode patch: %w", err)
	}
	return runclient.Write(ctx, request, patch)
}

// GetObject reads the metadata of a PVC, StatefulSet or ResolutionRequest from the API server. These kinds have no cache.
func (c *APIClient) GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	return call.Get[metav1.PartialObjectMetadata](ctx, requestForKind(c.Tekton().Get(), kind, key.Namespace).Name(key.Name), kind)
}

// CreateObject creates one of the kinds that GetObject reads.
func (c *APIClient) CreateObject(ctx context.Context, kind string, object metav1.Object) error {
	_, err := runclient.Create(ctx, requestForKind(c.Tekton().Post(), kind, object.GetNamespace()), object)
	return err
}

// PatchObject replaces fields of an object's metadata.
func (c *APIClient) PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error {
	metadata["resourceVersion"] = object.ResourceVersion
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	if err == nil {
		_, err = runclient.Write(ctx, requestForKind(c.Tekton().Patch(types.MergePatchType), object.Kind, object.Namespace).Name(object.Name), patch)
	}
	return err
}

// DeleteObject deletes what GetObject returned, unless it has been changed or recreated since.
func (c *APIClient) DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	options, err := json.Marshal(metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &object.UID, ResourceVersion: &object.ResourceVersion}})
	if err != nil {
		return err
	}
	return requestForKind(c.Tekton().Delete(), object.Kind, object.Namespace).Name(object.Name).MaxRetries(0).
		SetHeader("Content-Type", "application/json").Body(options).Do(ctx).Error()
}
