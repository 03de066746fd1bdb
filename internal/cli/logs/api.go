package logs

import (
	"context"
	"encoding/json"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// API implements [Cluster] with requests to the API server.
type API struct {
	tektonClient rest.Interface
	coreClient   typedcorev1.CoreV1Interface
}

// NewAPI returns an API for the cluster in rc.
func NewAPI(rc *rest.Config) (*API, error) {
	core, err := typedcorev1.NewForConfig(rc)
	if err != nil {
		return nil, fmt.Errorf("create a client for core/v1: %w", err)
	}
	raw := rest.CopyConfig(rc)
	raw.GroupVersion, raw.APIPath = &schema.GroupVersion{Group: crds.Group, Version: crds.Version}, "/apis"
	raw.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	tekton, err := rest.RESTClientFor(raw)
	if err != nil {
		return nil, fmt.Errorf("create a client for %s: %w", crds.APIVersion, err)
	}
	return &API{tekton, core}, nil
}

// TaskRun gets a TaskRun.
func (a *API) TaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	return getRun[crds.TaskRun](ctx, a, crds.ResourceTaskRuns, key)
}

// PipelineRun gets a PipelineRun.
func (a *API) PipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	return getRun[crds.PipelineRun](ctx, a, crds.ResourcePipelineRuns, key)
}

func getRun[T any](ctx context.Context, a *API, resource string, key types.NamespacedName) (*T, error) {
	raw, err := a.tektonClient.Get().Namespace(key.Namespace).Resource(resource).Name(key.Name).Do(ctx).Raw()
	if err != nil {
		return nil, err
	}
	object := new(T)
	if err := json.Unmarshal(raw, object); err != nil {
		return nil, fmt.Errorf("read %s %s: %w", resource, key, err)
	}
	return object, nil
}

// News watches one run, and returns at the first event or when the watch closes.
func (a *API) News(ctx context.Context, resource string, key types.NamespacedName, version string) error {
	stream, err := a.tektonClient.Get().Namespace(key.Namespace).Resource(resource).
		Param("watch", "true").Param("resourceVersion", version).Param("fieldSelector", "metadata.name="+key.Name).
		Stream(ctx)
	if apierrors.IsResourceExpired(err) || apierrors.IsGone(err) {
		return nil // the resourceVersion has expired, so the run may have changed
	}
	if err != nil {
		return fmt.Errorf("watch %s %s: %w", resource, key, err)
	}
	defer stream.Close()
	if _, err := stream.Read(make([]byte, 1)); err != nil && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return nil
}

// Log streams a container's log from the pods/log subresource.
func (a *API) Log(ctx context.Context, pod types.NamespacedName, container string, part Part) (io.ReadCloser, error) {
	options := &corev1.PodLogOptions{Container: container, Follow: part.Follow, Timestamps: true}
	if !part.Since.IsZero() {
		options.SinceTime = &metav1.Time{Time: part.Since}
	} else if part.Tail > 0 {
		options.TailLines = &part.Tail
	}
	return a.coreClient.Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
}
