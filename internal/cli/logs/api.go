package logs

import (
	"context"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/cluster"
)

// API implements [Cluster] with requests to the API server.
type API struct{ client rest.Interface }

// NewAPI returns an API that sends its requests with a client for the core API group.
func NewAPI(client rest.Interface) *API { return &API{client} }

// TaskRun implements [Cluster] with one request to the API server.
func (a *API) TaskRun(ctx context.Context, key types.NamespacedName) (*crds.TaskRun, error) {
	return cluster.Read[crds.TaskRun](ctx, a.runs(crds.ResourceTaskRuns, key).Name(key.Name))
}

// PipelineRun implements [Cluster] with one request to the API server.
func (a *API) PipelineRun(ctx context.Context, key types.NamespacedName) (*crds.PipelineRun, error) {
	return cluster.Read[crds.PipelineRun](ctx, a.runs(crds.ResourcePipelineRuns, key).Name(key.Name))
}

func (a *API) runs(resource string, key types.NamespacedName) *rest.Request {
	return a.client.Get().AbsPath("/apis", crds.APIVersion).Namespace(key.Namespace).Resource(resource)
}

// News watches one run, and returns at the first event or when the watch closes.
func (a *API) News(ctx context.Context, resource string, key types.NamespacedName, version string) error {
	stream, err := a.runs(resource, key).Param("watch", "true").Param("resourceVersion", version).Param("fieldSelector", "metadata.name="+key.Name).Stream(ctx)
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
	return typedcorev1.New(a.client).Pods(pod.Namespace).GetLogs(pod.Name, options).Stream(ctx)
}
