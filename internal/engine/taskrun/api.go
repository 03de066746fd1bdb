package taskrun

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// API is the one client that the reconciler and the features use. The interfaces in it are released, because a
// caller may supply its own Client. Do not add another: a new request uses Tekton or Core.
type API struct {
	Client
	Tekton, Core rest.Interface // nil unless the Client is or embeds an *APIClient

	// Each of these is nil if the Client lacks its methods.
	ReadyMarker ReadyMarker
	Adopter     Adopter
	Volumes     VolumeClient
	Caches      CacheClient

	isAPIClient bool // no method is overridden, so two calls may be combined into one request
}

func newAPI(client Client) *API {
	api := &API{Client: client}
	api.ReadyMarker, _ = client.(ReadyMarker)
	api.Adopter, _ = client.(Adopter)
	api.Volumes, _ = client.(VolumeClient)
	api.Caches, _ = client.(CacheClient)
	_, api.isAPIClient = client.(*APIClient)
	if c, ok := client.(interface{ restClients() (_, _ rest.Interface) }); ok {
		api.Tekton, api.Core = c.restClients()
	}
	return api
}

func (c *APIClient) restClients() (tekton, core rest.Interface) { return c.tektonClient, c.coreClient }

// Client makes this package's API calls. They are idempotent and return apimachinery API errors.
type Client interface {
	GetTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error)
	GetTask(ctx context.Context, key types.NamespacedName) (*crds.Task, error)
	GetStepAction(ctx context.Context, key types.NamespacedName) (*crds.StepAction, error)
	GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error)
	CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error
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
	// HasClaim reports whether the PVC exists and is not being deleted.
	HasClaim(ctx context.Context, key types.NamespacedName) (bool, error)
	CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error
	// DeletePod deletes the pod if it has this UID; a missing or replaced pod is not an error. If
	// version is set, a changed or replaced pod is a conflict. DeletePod returns a resource version
	// only if the pod is still terminating.
	DeletePod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) (resourceVersion string, err error)
	// StopPod stops the containers and keeps the pod. It ignores a missing or replaced pod.
	StopPod(ctx context.Context, key types.NamespacedName, uid types.UID) (resourceVersion string, err error)
}

// ReadyMarker is an optional extension of Client that sets a pod's ready annotation. If the Client
// lacks it, pods use native sidecars, and steps do not wait for injected sidecars.
type ReadyMarker interface {
	// MarkPodReady sets the tekton.dev/ready annotation if the pod still has this UID.
	MarkPodReady(ctx context.Context, key types.NamespacedName, uid types.UID) (resourceVersion string, err error)
}

// Adopter is an optional extension of Client for prestarted pods. If the Client lacks it, no task is
// prestarted. Both methods return NotFound for a missing pod and Conflict for a changed one.
type Adopter interface {
	// AdoptPod applies a JSON merge patch and returns the pod as the API server stored it.
	AdoptPod(ctx context.Context, key types.NamespacedName, patch []byte) (*corev1.Pod, error)
	// DiscardPod deletes the pod without a grace period, if it has this UID and resource version.
	DiscardPod(ctx context.Context, key types.NamespacedName, uid types.UID, version string) error
}

// VolumeClient is an optional extension of Client. If the Client lacks it, prestart assumes that fsGroup applies to every PVC.
type VolumeClient interface {
	// GetBoundVolume returns the PersistentVolume of a PVC, or an empty one if the PVC is not bound.
	GetBoundVolume(ctx context.Context, claim types.NamespacedName) (*corev1.PersistentVolume, error)
}

// CacheClient is an optional extension of Client for crds.AnnotationCache. If the Client lacks it, no task gets a cache.
type CacheClient interface {
	GetPipelineRunMetadata(ctx context.Context, key types.NamespacedName) (*metav1.PartialObjectMetadata, error)
	// MergeRequestStatus applies a JSON merge patch to the status of a ResolutionRequest.
	MergeRequestStatus(ctx context.Context, key types.NamespacedName, patch []byte) error
}
