package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/client-go/rest"
)

// A workload is a batch of runs that are created at the same time.
type workload struct {
	name      string // the prefix of the namespace and run names
	runs      int    // the number of runs to create
	taskRuns  int    // the resulting number of TaskRuns
	pipelines bool   // create PipelineRuns instead of TaskRuns
}

func (w workload) namespaces() []string {
	return spread(w.name)
}

// spread returns the names of a scenario's namespaces.
func spread(name string) []string {
	all := make([]string, namespaces)
	for i := range all {
		all[i] = fmt.Sprintf("%s-%02d", name, i)
	}
	return all
}

func (w workload) resource() string {
	if w.pipelines {
		return "pipelineruns"
	}
	return "taskruns"
}

// bodies returns a function that builds the JSON of the workload's nth run.
func (w workload) bodies() (func(n int) []byte, error) {
	o, err := newOriginal()
	if err != nil {
		return nil, err
	}
	body, err := withoutStatus(o.taskRun)
	if err != nil {
		return nil, err
	}
	if w.pipelines {
		if body, err = asPipelineRun(body); err != nil {
			return nil, err
		}
	}
	var object map[string]any
	if err := json.Unmarshal(body, &object); err != nil {
		return nil, err
	}
	const place = "NAME"
	object["metadata"] = map[string]any{"name": place, "labels": map[string]any{"app": "shop", "team": "payments"}}
	if body, err = json.Marshal(object); err != nil {
		return nil, err
	}
	text := string(body)
	return func(n int) []byte {
		return []byte(strings.Replace(text, `"`+place+`"`, fmt.Sprintf("%q", fmt.Sprintf("%s-%05d", w.name, n)), 1))
	}, nil
}

// lanes is the number of parallel task chains in each PipelineRun.
const lanes = 10

// asPipelineRun builds a PipelineRun in which every task is a copy of the given TaskRun's Task. The tasks form parallel
// chains, in which each task uses a result of the previous task.
func asPipelineRun(taskRun []byte) ([]byte, error) {
	var run struct {
		Spec struct {
			TaskSpec json.RawMessage `json:"taskSpec"`
		} `json:"spec"`
	}
	if err := json.Unmarshal(taskRun, &run); err != nil {
		return nil, err
	}
	tasks := make([]any, pipelineTasks)
	for i := range tasks {
		revision := "4b825dc642cb6eb9a060e54bf8d69288fbee4904"
		if i >= lanes {
			revision = fmt.Sprintf("$(tasks.t%02d.results.digest)", i-lanes)
		}
		tasks[i] = map[string]any{
			"name": fmt.Sprintf("t%02d", i), "taskSpec": run.Spec.TaskSpec,
			"params": []any{map[string]any{"name": "revision", "value": revision}},
		}
	}
	return json.Marshal(map[string]any{
		"apiVersion": "tekton.dev/v1", "kind": "PipelineRun",
		"spec": map[string]any{"pipelineSpec": map[string]any{"tasks": tasks}},
	})
}

// createAll creates the workload's runs as fast as the API server accepts them.
func (w workload) createAll(ctx context.Context, client rest.Interface, created *atomic.Int64) error {
	body, err := w.bodies()
	if err != nil {
		return err
	}
	where := w.namespaces()
	return inParallel(ctx, w.runs, func(ctx context.Context, n int) error {
		_, err := create(ctx, client, w.resource(), where[n%len(where)], body(n))
		created.Add(1)
		return err
	})
}

// createOne creates a TaskRun and returns its name.
func (c *cluster) createOne(ctx context.Context, prefix, namespace string) (string, error) {
	body, err := workload{name: fmt.Sprintf("%s-%d", prefix, time.Now().Unix())}.bodies()
	if err != nil {
		return "", err
	}
	h, err := create(ctx, c.tekton, "taskruns", namespace, body(0))
	return h.Metadata.Name, err
}

// inParallel invokes the callback for each index from 0 to n-1 on a pool of workers, and stops at the first error.
func inParallel(ctx context.Context, n int, do func(context.Context, int) error) error {
	all, ctx := errgroup.WithContext(ctx)
	var next atomic.Int64
	for range writers {
		all.Go(func() error {
			for {
				i := int(next.Add(1)) - 1
				if i >= n || ctx.Err() != nil {
					return ctx.Err()
				}
				if err := do(ctx, i); err != nil {
					return err
				}
			}
		})
	}
	return all.Wait()
}

// stalled is how long the benchmark waits for the next run to complete before it fails.
const stalled = 2 * time.Minute

// counts returns the number of runs for each status of the Succeeded condition.
func counts(ctx context.Context, client rest.Interface, resource string, where []string) (map[string]int, error) {
	found := map[string]int{}
	for _, namespace := range where {
		if err := each(ctx, client, resource, namespace, func(h head) { found[h.succeeded()]++ }); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// verify checks that all of the workload's runs exist and have succeeded.
func (w workload) verify(ctx context.Context, client rest.Interface) error {
	want := map[string]int{w.resource(): w.runs, "taskruns": w.taskRuns}
	for resource, n := range want {
		found, err := counts(ctx, client, resource, w.namespaces())
		if err != nil {
			return err
		}
		if len(found) != 1 || found["True"] != n {
			return fmt.Errorf("want %d succeeded %s, got these counts by Succeeded status: %v", n, resource, found)
		}
	}
	return nil
}
