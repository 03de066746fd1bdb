package ours

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/bench/server"
	"millrace/crds"
	"millrace/indexer"
	"millrace/workqueue"
)

// A Controller has informer pipelines for TaskRuns and pods that share a workqueue.
type Controller struct {
	queue  *workqueue.Queue[types.NamespacedName]
	chains []*Chain
	runs   indexer.Reader[crds.TaskRun]
	pods   indexer.Reader[corev1.Pod]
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
	if s.Resource == server.Pods {
		c.pods = indexer.Read[corev1.Pod](chain.Objects)
	} else {
		c.runs = indexer.Read[crds.TaskRun](chain.Objects)
	}
	return chain.Synced(ctx)
}

// Enqueue adds a key to the workqueue.
func (c *Controller) Enqueue(key types.NamespacedName) { c.queue.Add(key, workqueue.Cause{}) }

// Work reconciles keys until ctx is cancelled.
func (c *Controller) Work(ctx context.Context, reconcile func(types.NamespacedName)) {
	work(ctx, c.queue, reconcile)
}

// TaskRun reads a cached TaskRun.
func (c *Controller) TaskRun(key types.NamespacedName) (*crds.TaskRun, bool, error) {
	run, ok, err := c.runs.Get(key)
	return &run, ok, err
}

// Pod reads a cached pod.
func (c *Controller) Pod(key types.NamespacedName) (*corev1.Pod, bool, error) {
	pod, ok, err := c.pods.Get(key)
	return &pod, ok, err
}

// TaskRuns reads all cached TaskRuns.
func (c *Controller) TaskRuns() ([]crds.TaskRun, error) { return c.runs.List("") }

// Stop stops the informers.
func (c *Controller) Stop() {
	for _, chain := range c.chains {
		_ = chain.Stop() // ignore the error: a failed informer has already made the benchmark time out
	}
}
