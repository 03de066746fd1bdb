package peer

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/listers"

	"millrace/bench/server"
	"millrace/crds"
)

// A Controller has informers for TaskRuns and pods that share a workqueue. It reads through listers, and deep-copies each result.
type Controller struct {
	queue  keyQueue
	chains []*Chain
	runs   listers.ResourceIndexer[*TaskRun]
	pods   listers.ResourceIndexer[*corev1.Pod]
}

// NewController returns a Controller that watches nothing yet.
func NewController() *Controller { return &Controller{queue: newQueue()} }

// Watch starts an informer for the server's resource and waits until it has synced.
func (c *Controller) Watch(ctx context.Context, s *server.Server) error {
	chain, err := start(ctx, s.URL, s.Resource, c.queue)
	if err != nil {
		return err
	}
	c.chains = append(c.chains, chain)
	store, resource := chain.Informer.GetIndexer(), schema.GroupResource{Resource: string(s.Resource)}
	if s.Resource == server.Pods {
		c.pods = listers.New[*corev1.Pod](store, resource)
	} else {
		c.runs = listers.New[*TaskRun](store, resource)
	}
	return chain.Synced(ctx)
}

// Enqueue adds a key to the workqueue.
func (c *Controller) Enqueue(key types.NamespacedName) { c.queue.Add(key) }

// Work reconciles keys until ctx is cancelled.
func (c *Controller) Work(ctx context.Context, reconcile func(types.NamespacedName)) {
	defer context.AfterFunc(ctx, c.queue.ShutDown)()
	work(c.queue, reconcile)
}

// TaskRun reads a cached TaskRun.
func (c *Controller) TaskRun(key types.NamespacedName) (*crds.TaskRun, bool, error) {
	run, err := listers.NewNamespaced(c.runs, key.Namespace).Get(key.Name)
	if err != nil {
		return nil, false, ignoreNotFound(err)
	}
	return &run.DeepCopy().TaskRun, true, nil
}

// Pod reads a cached pod.
func (c *Controller) Pod(key types.NamespacedName) (*corev1.Pod, bool, error) {
	pod, err := listers.NewNamespaced(c.pods, key.Namespace).Get(key.Name)
	return pod.DeepCopy(), err == nil, ignoreNotFound(err)
}

func ignoreNotFound(err error) error {
	if err == nil || apierrors.IsNotFound(err) {
		return nil
	}
	return err
}

// TaskRuns reads all cached TaskRuns.
func (c *Controller) TaskRuns() ([]crds.TaskRun, error) {
	shared, err := c.runs.List(labels.Everything())
	runs := make([]crds.TaskRun, len(shared))
	for i, run := range shared {
		runs[i] = run.TaskRun
		deepenTaskRun(&run.TaskRun, &runs[i])
	}
	return runs, err
}

// Stop stops the informers.
func (c *Controller) Stop() {
	for _, chain := range c.chains {
		_ = chain.Stop() // always nil
	}
}
