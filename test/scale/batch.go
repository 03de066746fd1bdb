package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	pipelineTasks = 50
	// lanes is the number of parallel task chains in each PipelineRun.
	lanes = 10
)

// A batch is a group of runs that are created at the same time.
type batch struct {
	name      string // the prefix of the namespace and run names
	runs      int
	pipelines bool // create PipelineRuns instead of TaskRuns
}

func (b batch) taskRuns() int {
	if b.pipelines {
		return b.runs * pipelineTasks
	}
	return b.runs
}

func (b batch) resource() string {
	if b.pipelines {
		return "pipelineruns"
	}
	return "taskruns"
}

func (b batch) runName(i int) string { return fmt.Sprintf("%s-%05d", b.name, i) }

// template returns the JSON of one run of the batch, with NAME as a placeholder for its name. Every task uses the taskSpec in testdata/taskrun.json.
func (b batch) template() (string, error) {
	var recorded struct {
		Spec map[string]any `json:"spec"`
	}
	if err := json.Unmarshal([]byte(recordedTaskRun), &recorded); err != nil {
		return "", err
	}
	kind, spec := "TaskRun", recorded.Spec
	if b.pipelines {
		kind, spec = "PipelineRun", map[string]any{"pipelineSpec": map[string]any{"tasks": chains(spec["taskSpec"])}}
	}
	metadata := map[string]any{"name": "NAME", "labels": map[string]any{"app": "shop", "team": "payments"}}
	text, err := json.Marshal(map[string]any{"apiVersion": "tekton.dev/v1", "kind": kind, "metadata": metadata, "spec": spec})
	return string(text), err
}

// chains returns the tasks of a pipeline, arranged in parallel chains. In each chain, a task uses a result of the previous task.
func chains(taskSpec any) []any {
	tasks := make([]any, pipelineTasks)
	for i := range tasks {
		revision := "4b825dc642cb6eb9a060e54bf8d69288fbee4904"
		if i >= lanes {
			revision = fmt.Sprintf("$(tasks.t%02d.results.digest)", i-lanes)
		}
		tasks[i] = map[string]any{"name": fmt.Sprintf("t%02d", i), "taskSpec": taskSpec, "params": []any{map[string]any{"name": "revision", "value": revision}}}
	}
	return tasks
}

// create creates the batch's runs as fast as the API server accepts them, and spreads them over the given namespaces.
func (s benchEnv) create(ctx context.Context, b batch, where []string) error {
	template, err := b.template()
	if err != nil {
		return err
	}
	return inParallel(ctx, b.runs, func(ctx context.Context, i int) error {
		body := strings.Replace(template, `"NAME"`, `"`+b.runName(i)+`"`, 1)
		if err := s.Tekton.Post().Namespace(where[i%len(where)]).Resource(b.resource()).Body([]byte(body)).Do(ctx).Error(); err != nil {
			return fmt.Errorf("create %s: %w", b.runName(i), err)
		}
		return nil
	})
}

// createOne creates a TaskRun and returns its name.
func (s benchEnv) createOne(ctx context.Context, prefix, namespace string) (string, error) {
	b := batch{name: fmt.Sprintf("%s-%d", prefix, time.Now().Unix()), runs: 1}
	return b.runName(0), s.create(ctx, b, []string{namespace})
}

// awaitPod waits until the controller has created a run's pod.
func (s benchEnv) awaitPod(ctx context.Context, c *controller, namespace, run string) error {
	return c.until(ctx, "create the pod of a new run", func() (bool, error) {
		var pods corev1.PodList
		err := s.core().Get().Namespace(namespace).Resource("pods").Param("labelSelector", "tekton.dev/taskRun="+run).Do(ctx).Into(&pods)
		return len(pods.Items) > 0, err
	})
}
