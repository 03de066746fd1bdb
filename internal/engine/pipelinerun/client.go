package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	restclient "k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/resolution"
	"millrace/reconcile/call"
)

// Client makes this package's API calls, all of which are idempotent. Errors are, or wrap,
// apimachinery status errors. An object that cannot be decoded gives a *call.UnreadableError.
type Client interface {
	GetPipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error)
	GetPipeline(ctx context.Context, key types.NamespacedName) (*crds.Pipeline, error)
	GetTask(ctx context.Context, key types.NamespacedName) (*crds.Task, error)
	GetTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error)
	GetCustomRun(ctx context.Context, key types.NamespacedName) (*crds.CustomRun, error)
	// The List methods select children by their PipelineRun label. If some items cannot be decoded,
	// they return the other items together with the error.
	ListTaskRuns(ctx context.Context, run types.NamespacedName) ([]crds.TaskRun, error)
	ListCustomRuns(ctx context.Context, run types.NamespacedName) ([]crds.CustomRun, error)
	ListPipelineRuns(ctx context.Context, run types.NamespacedName) ([]crds.PipelineRun, error)
	PatchPipelineRun(ctx context.Context, key types.NamespacedName, patch []byte) (resourceVersion string, err error)
	PatchPipelineRunStatus(ctx context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (resourceVersion string, err error)
	CreateTaskRun(ctx context.Context, run *crds.TaskRun) (resourceVersion string, err error)
	CreateCustomRun(ctx context.Context, run *crds.CustomRun) (resourceVersion string, err error)
	CreatePipelineRun(ctx context.Context, run *crds.PipelineRun) (resourceVersion string, err error)
	GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error)
	CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error
	CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error
	// The Cancel and End methods set a child's spec.status and message. They return NotFound if
	// the child is gone, Invalid if it has another UID, and Conflict if it has another version.
	CancelTaskRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (resourceVersion string, err error)
	CancelCustomRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (resourceVersion string, err error)
	EndPipelineRun(ctx context.Context, key types.NamespacedName, uid types.UID, version string,
		as crds.PipelineRunSpecStatus, message string) (resourceVersion string, err error)
}

// ObjectClient manages a run's PersistentVolumeClaims and StatefulSets. *APIClient implements it.
type ObjectClient interface {
	GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error)
	CreateObject(ctx context.Context, kind string, object metav1.Object) error
	// PatchObject and DeleteObject fail with a conflict if the object has changed.
	PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error
	DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error
}

// PinClient stores a resolved Task or Pipeline in the status of a ResolutionRequest, so that the
// run keeps using that version. *APIClient implements it.
type PinClient interface {
	PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error
}

// ReuseClient reads what a run is compared with before it reuses tasks. *APIClient implements it.
type ReuseClient interface {
	SelectPipelineRuns(ctx context.Context, namespace, labelSelector string) ([]crds.PipelineRun, error)
	GetStepAction(ctx context.Context, key types.NamespacedName) (*crds.StepAction, error)
	RESTClient() restclient.Interface
}

// APIClient implements Client with REST calls. It does not retry.
type APIClient struct {
	tektonV1      restclient.Interface // tekton.dev/v1
	tektonV1beta1 restclient.Interface // tekton.dev/v1beta1
	coreV1        restclient.Interface
}

var _ Client = (*APIClient)(nil)

// NewAPIClient takes clients for tekton.dev/v1, tekton.dev/v1beta1 and the core group.
func NewAPIClient(tekton, beta restclient.Interface, core typedcorev1.CoreV1Interface) *APIClient {
	return &APIClient{tektonV1: tekton, tektonV1beta1: beta, coreV1: core.RESTClient()}
}

func (c *APIClient) coreClient() restclient.Interface { return c.coreV1 }

func withResourceName(request *restclient.Request, resource string, key types.NamespacedName) *restclient.Request {
	return request.Namespace(key.Namespace).Resource(resource).Name(key.Name)
}

func withPipelineRunSelector(request *restclient.Request, resource string, run types.NamespacedName) *restclient.Request {
	return request.Namespace(run.Namespace).Resource(resource).Param("labelSelector", runinfo.LabelPipelineRun+"="+run.Name)
}

func requestForKind(request *restclient.Request, kind, namespace string) *restclient.Request {
	switch kind {
	case planner.KindStatefulSet:
		return request.AbsPath("/apis/apps/v1").Namespace(namespace).Resource("statefulsets")
	case crds.KindResolutionRequest:
		return request.AbsPath("/apis", crds.APIVersionResolution).Namespace(namespace).Resource(crds.ResourceResolutionRequests)
	default:
		return request.AbsPath("/api/v1").Namespace(namespace).Resource("persistentvolumeclaims")
	}
}

// GetPipelineRun reads a PipelineRun.
func (c *APIClient) GetPipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	return call.Get[crds.PipelineRun](ctx, withResourceName(c.tektonV1.Get(), crds.ResourcePipelineRuns, key), crds.KindPipelineRun)
}

// GetPipeline reads a Pipeline.
func (c *APIClient) GetPipeline(ctx context.Context, key types.NamespacedName) (*crds.Pipeline, error) {
	return call.Get[crds.Pipeline](ctx, withResourceName(c.tektonV1.Get(), crds.ResourcePipelines, key), crds.KindPipeline)
}

// GetTask reads a Task.
func (c *APIClient) GetTask(ctx context.Context, key types.NamespacedName) (*crds.Task, error) {
	return call.Get[crds.Task](ctx, withResourceName(c.tektonV1.Get(), crds.ResourceTasks, key), crds.KindTask)
}

// GetTaskRun reads a TaskRun.
func (c *APIClient) GetTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	return call.Get[crds.TaskRun](ctx, withResourceName(c.tektonV1.Get(), crds.ResourceTaskRuns, key), crds.KindTaskRun)
}

// GetCustomRun reads a CustomRun.
func (c *APIClient) GetCustomRun(ctx context.Context, key types.NamespacedName) (*crds.CustomRun, error) {
	return call.Get[crds.CustomRun](ctx, withResourceName(c.tektonV1beta1.Get(), crds.ResourceCustomRuns, key), crds.KindCustomRun)
}

// ListTaskRuns lists the TaskRuns that have a PipelineRun's label.
func (c *APIClient) ListTaskRuns(ctx context.Context, run types.NamespacedName) ([]crds.TaskRun, error) {
	return call.List[crds.TaskRun](ctx, withPipelineRunSelector(c.tektonV1.Get(), crds.ResourceTaskRuns, run), crds.KindTaskRun)
}

// ListCustomRuns lists the CustomRuns that have a PipelineRun's label.
func (c *APIClient) ListCustomRuns(ctx context.Context, run types.NamespacedName) ([]crds.CustomRun, error) {
	return call.List[crds.CustomRun](ctx, withPipelineRunSelector(c.tektonV1beta1.Get(), crds.ResourceCustomRuns, run), crds.KindCustomRun)
}

// ListPipelineRuns lists the nested PipelineRuns that have a PipelineRun's label.
func (c *APIClient) ListPipelineRuns(ctx context.Context, run types.NamespacedName) ([]crds.PipelineRun, error) {
	return call.List[crds.PipelineRun](ctx, withPipelineRunSelector(c.tektonV1.Get(), crds.ResourcePipelineRuns, run), crds.KindPipelineRun)
}

// SelectPipelineRuns lists the PipelineRuns that match a label selector.
func (c *APIClient) SelectPipelineRuns(ctx context.Context, namespace, labelSelector string) ([]crds.PipelineRun, error) {
	request := c.tektonV1.Get().Namespace(namespace).Resource(crds.ResourcePipelineRuns).Param("labelSelector", labelSelector)
	return call.List[crds.PipelineRun](ctx, request, crds.KindPipelineRun)
}

// RESTClient returns a client for requests that set their own path.
func (c *APIClient) RESTClient() restclient.Interface { return c.coreV1 }

// GetStepAction reads a StepAction.
func (c *APIClient) GetStepAction(ctx context.Context, key types.NamespacedName) (*crds.StepAction, error) {
	return call.Get[crds.StepAction](ctx, withResourceName(c.tektonV1beta1.Get(), crds.ResourceStepActions, key), crds.KindStepAction)
}

// PatchPipelineRun applies a JSON merge patch to a PipelineRun.
func (c *APIClient) PatchPipelineRun(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	return call.Write(ctx, withResourceName(c.tektonV1.Patch(types.MergePatchType), crds.ResourcePipelineRuns, key), patch)
}

// PatchPipelineRunStatus patches the status subresource.
func (c *APIClient) PatchPipelineRunStatus(ctx context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (string, error) {
	return call.Write(ctx, withResourceName(c.tektonV1.Patch(kind), crds.ResourcePipelineRuns, key).SubResource("status"), patch)
}

// CreateTaskRun creates a TaskRun.
func (c *APIClient) CreateTaskRun(ctx context.Context, run *crds.TaskRun) (string, error) {
	return postJSON(ctx, c.tektonV1.Post().Namespace(run.Namespace).Resource(crds.ResourceTaskRuns), run)
}

// CreateCustomRun creates a CustomRun.
func (c *APIClient) CreateCustomRun(ctx context.Context, run *crds.CustomRun) (string, error) {
	return postJSON(ctx, c.tektonV1beta1.Post().Namespace(run.Namespace).Resource(crds.ResourceCustomRuns), run)
}

// CreatePipelineRun creates a PipelineRun.
func (c *APIClient) CreatePipelineRun(ctx context.Context, run *crds.PipelineRun) (string, error) {
	return postJSON(ctx, c.tektonV1.Post().Namespace(run.Namespace).Resource(crds.ResourcePipelineRuns), run)
}

func postJSON(ctx context.Context, request *restclient.Request, object any) (string, error) {
	raw, err := json.Marshal(object)
	if err != nil {
		return "", fmt.Errorf("encode the request body: %w", err)
	}
	return call.Write(ctx, request.SetHeader("Content-Type", "application/json"), raw)
}

// GetRequest reads a ResolutionRequest.
func (c *APIClient) GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
	return call.Get[crds.ResolutionRequest](ctx, c.tektonV1.Get().AbsPath(resolution.RequestPath(key.Namespace, key.Name)), crds.KindResolutionRequest)
}

// CreateRequest creates a ResolutionRequest.
func (c *APIClient) CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error {
	_, err := postJSON(ctx, c.tektonV1.Post().AbsPath(resolution.RequestPath(request.Namespace, "")), request)
	return err
}

// PatchRequestStatus writes the status of a ResolutionRequest.
func (c *APIClient) PatchRequestStatus(ctx context.Context, request *crds.ResolutionRequest) error {
	patch, err := json.Marshal(map[string]any{"status": request.Status})
	if err == nil {
		_, err = call.Write(ctx, c.tektonV1.Patch(types.MergePatchType).AbsPath(resolution.RequestPath(request.Namespace, request.Name), "status"), patch)
	}
	return err
}

// WriteRequest implements resolution.PinSetClient.
func (c *APIClient) WriteRequest(ctx context.Context, patch types.PatchType, path string, body any) (*metav1.PartialObjectMetadata, error) {
	raw, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	request := c.tektonV1.Post().SetHeader("Content-Type", "application/json")
	if patch != "" {
		request = c.tektonV1.Patch(patch)
	}
	return call.Get[metav1.PartialObjectMetadata](ctx, request.AbsPath(path).Body(raw), crds.KindResolutionRequest)
}

// CreateClaim creates a PersistentVolumeClaim.
func (c *APIClient) CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	return c.coreV1.Post().MaxRetries(0).Namespace(claim.Namespace).Resource("persistentvolumeclaims").Body(claim).Do(ctx).Error()
}

// CancelTaskRun cancels a TaskRun.
func (c *APIClient) CancelTaskRun(ctx context.Context, key types.NamespacedName, uid types.UID, version, message string) (string, error) {
	return patchCancel(ctx, withResourceName(c.tektonV1.Patch(types.MergePatchType), crds.ResourceTaskRuns, key),
		uid, version, string(crds.TaskRunSpecStatusCancelled), message)
}

// CancelCustomRun cancels a CustomRun.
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
func patchCancel(ctx context.Context, request *restclient.Request, uid types.UID, version, status, message string) (string, error) {
	patch, err := json.Marshal(map[string]map[string]string{
		"metadata": {"uid": string(uid), "resourceVersion": version},
		"spec":     {"status": status, "statusMessage": message},
	})
	if err != nil {
		return "", fmt.Errorf("encode patch: %w", err)
	}
	return call.Write(ctx, request, patch)
}

// GetObject reads the metadata of an object.
func (c *APIClient) GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	return call.Get[metav1.PartialObjectMetadata](ctx, requestForKind(c.tektonV1.Get(), kind, key.Namespace).Name(key.Name), kind)
}

// CreateObject creates an object.
func (c *APIClient) CreateObject(ctx context.Context, kind string, object metav1.Object) error {
	_, err := postJSON(ctx, requestForKind(c.tektonV1.Post(), kind, object.GetNamespace()), object)
	return err
}

// PatchObject replaces fields of an object's metadata.
func (c *APIClient) PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error {
	metadata["resourceVersion"] = object.ResourceVersion
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	if err == nil {
		_, err = call.Write(ctx, requestForKind(c.tektonV1.Patch(types.MergePatchType), object.Kind, object.Namespace).Name(object.Name), patch)
	}
	return err
}

// DeleteObject deletes an object.
func (c *APIClient) DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	options, err := json.Marshal(metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &object.UID, ResourceVersion: &object.ResourceVersion}})
	if err != nil {
		return err
	}
	return requestForKind(c.tektonV1.Delete(), object.Kind, object.Namespace).Name(object.Name).MaxRetries(0).
		SetHeader("Content-Type", "application/json").Body(options).Do(ctx).Error()
}
