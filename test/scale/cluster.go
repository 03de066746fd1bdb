package main

import (
	"context"
	"encoding/json"
	"fmt"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/test/util/testcluster"
)

// writers is the number of concurrent create requests. It is high enough to make the API server the bottleneck.
const writers = 16

// inParallel calls do for each index from 0 to n-1, with that many writers. It stops at the first error.
func inParallel(ctx context.Context, n int, do func(context.Context, int) error) error {
	all, running := errgroup.WithContext(ctx)
	all.SetLimit(writers)
	for i := 0; i < n && running.Err() == nil; i++ {
		all.Go(func() error { return do(running, i) })
	}
	if err := all.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// core returns a client for pods and Events that, like kubectl, asks for JSON.
func (s benchEnv) core() rest.Interface { return s.CoreV1().RESTClient() }

// spread returns the 20 namespaces over which a scenario spreads its runs.
func spread(name string) []string {
	all := make([]string, 20)
	for i := range all {
		all[i] = fmt.Sprintf("%s-%02d", name, i)
	}
	return all
}

// createNamespaces creates those of the namespaces that do not exist yet.
func (s benchEnv) createNamespaces(ctx context.Context, names []string) error {
	return inParallel(ctx, len(names), func(ctx context.Context, i int) error {
		if _, err := s.CreateNamespace(ctx, metav1.ObjectMeta{Name: names[i]}); !apierrors.IsAlreadyExists(err) {
			return err
		}
		return nil
	})
}

// clear deletes the runs, pods and Events in the namespaces. It waits until the pods are gone, so that the cleanup
// does not slow down the next scenario.
func (s benchEnv) clear(ctx context.Context, names []string) error {
	background := []byte(`{"propagationPolicy":"Background"}`)
	return inParallel(ctx, len(names), func(ctx context.Context, i int) error {
		for _, request := range []*rest.Request{
			s.Tekton.Delete().Resource("pipelineruns"), s.Tekton.Delete().Resource("taskruns"),
			s.core().Delete().Resource("pods"), s.core().Delete().Resource("events"),
		} {
			if err := request.Namespace(names[i]).Body(background).Do(ctx).Error(); err != nil {
				return fmt.Errorf("clear %s: %w", names[i], err)
			}
		}
		return testcluster.Poll(ctx, "the deletion of the pods in "+names[i], func() (bool, error) {
			left, err := testcluster.List[struct{}](ctx, s.core(), names[i], "pods")
			return len(left) == 0, err
		})
	})
}

// countSucceeded counts the runs or pods in the given namespaces. It returns the number that have succeeded, and the total.
func countSucceeded(ctx context.Context, client rest.Interface, resource string, where []string) (succeeded, all int, err error) {
	type object struct {
		Status struct {
			testcluster.RunStatus

			Phase corev1.PodPhase
		}
	}
	for _, namespace := range where {
		objects, err := testcluster.List[object](ctx, client, namespace, resource)
		if err != nil {
			return 0, 0, err
		}
		all += len(objects)
		for _, o := range objects {
			if o.Status.Phase == corev1.PodSucceeded || o.Status.Succeeded().Status == "True" {
				succeeded++
			}
		}
	}
	return succeeded, all, nil
}

func (s benchEnv) apiServerUsage() (testcluster.Usage, error) {
	server, err := s.Process("kube-apiserver")
	if err != nil {
		return testcluster.Usage{}, err
	}
	return server.Usage()
}

// awaitConverted waits until the API server's watch cache for v1beta1 TaskRuns has caught up with etcd. Filling that cache needs the conversion webhook.
func (s benchEnv) awaitConverted(ctx context.Context) error {
	version := ""
	return testcluster.Poll(ctx, "the v1beta1 cache", func() (bool, error) {
		request := s.Tekton.Get().AbsPath("/apis/tekton.dev/v1beta1/namespaces/default/taskruns").Param("labelSelector", "none")
		if version != "" { // a list with a resourceVersion is served from the watch cache, so it succeeds only once that cache has caught up
			return request.Param("resourceVersion", version).Do(ctx).Error() == nil, nil
		}
		var list metav1.List
		if raw, err := request.DoRaw(ctx); err == nil && json.Unmarshal(raw, &list) == nil {
			version = list.ResourceVersion
		}
		return false, nil
	})
}
