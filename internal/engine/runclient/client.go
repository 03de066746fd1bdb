package runclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/engine/resolution"
	"millrace/reconcile/call"
)

// Client holds the API calls that both reconcilers make. Each reconciler's own Client embeds it.
type Client interface {
	GetTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error)
	GetTask(ctx context.Context, key types.NamespacedName) (*crds.Task, error)
	GetStepAction(ctx context.Context, key types.NamespacedName) (*crds.StepAction, error)
	GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error)
	CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error
	CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error

	// Tekton and Core return the REST clients for tekton.dev/v1 and the core group. Features make their own requests with them.
	Tekton() rest.Interface
	Core() rest.Interface
}

// APIClient implements Client with REST calls. It ignores Retry-After and never retries, because
// a retry would block a worker; the work queue applies the backoff.
type APIClient struct {
	tekton rest.Interface
	core   rest.Interface
}

// NewAPIClient returns an APIClient for tekton.dev/v1 and the core group. core may use protobuf.
func NewAPIClient(tekton, core rest.Interface) APIClient {
	return APIClient{tekton: tekton, core: core}
}

// Tekton returns the REST client for tekton.dev/v1.
func (c *APIClient) Tekton() rest.Interface { return c.tekton }

// Core returns the REST client for the core group.
func (c *APIClient) Core() rest.Interface { return c.core }

// GetTaskRun implements [Client], bypassing the cache.
func (c *APIClient) GetTaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	return call.Get[crds.TaskRun](ctx, c.tekton.Get().Namespace(key.Namespace).Resource(crds.ResourceTaskRuns).Name(key.Name), crds.KindTaskRun)
}

// GetTask implements [Client], bypassing the cache.
func (c *APIClient) GetTask(ctx context.Context, key types.NamespacedName) (*crds.Task, error) {
	return call.Get[crds.Task](ctx, c.tekton.Get().Namespace(key.Namespace).Resource(crds.ResourceTasks).Name(key.Name), crds.KindTask)
}

// GetStepAction reads a StepAction, which has a different API version from the other kinds.
func (c *APIClient) GetStepAction(ctx context.Context, key types.NamespacedName) (*crds.StepAction, error) {
	return call.Get[crds.StepAction](ctx, c.tekton.Get().AbsPath("apis", crds.Group, crds.VersionStepActions,
		"namespaces", key.Namespace, crds.ResourceStepActions, key.Name), crds.KindStepAction)
}

// GetRequest reads a ResolutionRequest, bypassing the cache.
func (c *APIClient) GetRequest(ctx context.Context, key types.NamespacedName) (*crds.ResolutionRequest, error) {
	return call.Get[crds.ResolutionRequest](ctx, c.tekton.Get().AbsPath(resolution.RequestPath(key.Namespace, key.Name)), crds.KindResolutionRequest)
}

// CreateRequest creates a ResolutionRequest. If one of that name exists, the error is AlreadyExists.
func (c *APIClient) CreateRequest(ctx context.Context, request *crds.ResolutionRequest) error {
	_, err := Create(ctx, c.tekton.Post().AbsPath(resolution.RequestPath(request.Namespace, "")), request)
	return err
}

// CreateClaim creates a PVC. If one of that name exists, the error is AlreadyExists.
func (c *APIClient) CreateClaim(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	return c.core.Post().MaxRetries(0).Namespace(claim.Namespace).Resource("persistentvolumeclaims").Body(claim).Do(ctx).Error()
}

// Create posts an object as JSON and returns its resourceVersion.
func Create(ctx context.Context, request *rest.Request, object any) (string, error) {
	raw, err := json.Marshal(object)
	if err != nil {
		return "", fmt.Errorf("encode the request body: %w", err)
	}
	return Write(ctx, request.SetHeader("Content-Type", "application/json"), raw)
}

// Write is call.Write for Tekton's resources. If the API server rejects the object only because it lacks a field that
// Tekton's webhook adds, Write returns an error that can be retried.
func Write(ctx context.Context, request *rest.Request, body []byte) (resourceVersion string, err error) {
	resourceVersion, err = call.Write(ctx, request, body)
	return resourceVersion, asWebhookOutage(err)
}

// Find reads an object from the cache. On a miss it reads from the API server, because a new object
// may not be cached yet. It returns the error for a missing or undecodable object as permanent, and
// any other error as transient.
func Find[T any](
	ctx context.Context, key types.NamespacedName,
	cache func(types.NamespacedName) (T, bool, error), server func(context.Context, types.NamespacedName) (*T, error),
) (object *T, permanent, transient error) {
	cached, ok, err := cache(key)
	if ok && err != nil {
		return nil, err, nil
	}
	if ok {
		return &cached, nil, nil
	}
	object, err = server(ctx, key)
	var unreadable *call.UnreadableError
	switch {
	case apierrors.IsNotFound(err), errors.As(err, &unreadable):
		return nil, err, nil
	case err != nil:
		return nil, nil, err
	default:
		return object, nil, nil
	}
}
