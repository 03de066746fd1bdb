package main

import (
	"context"
	"fmt"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/modelcluster"
)

// A world is a simulated cluster with a generated workload.
type world struct {
	*modelcluster.Cluster
}

// newWorld starts a simulated cluster that runs until ctx is cancelled.
func newWorld(ctx context.Context) (*world, error) {
	cluster, err := modelcluster.Start(ctx)
	return &world{cluster}, err
}

// program starts the controller against the cluster. The channel receives its exit error.
func (w *world) program(ctx context.Context, binary string, args ...string) (<-chan error, error) {
	return w.Program(ctx, binary, append(args, "--entrypoint-image=registry.example.com/millrace", "--pack-after=8s")...)
}

// createRuns keeps creating runs in several namespaces until ctx is cancelled.
func (w *world) createRuns(ctx context.Context) {
	teams := []string{"ci", "shop", "billing", "search", "mobile"}
	for _, ns := range teams {
		account := &corev1.ServiceAccount{}
		account.Namespace, account.Name = ns, "default"
		w.create("serviceaccounts", account)
		w.create(crds.ResourcePipelines, pipeline(ns))
	}
	for n := 1; ctx.Err() == nil; n++ {
		ns := teams[n%len(teams)]
		w.create(crds.ResourceTaskRuns, taskRun(ns, n))
		if n%5 == 0 {
			w.create(crds.ResourcePipelineRuns, pipelineRun(ns, n))
		}
		select {
		case <-time.After(400 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

func (w *world) create(resource string, object any) {
	if _, err := w.Server.Actor("people").Create(resource, object); err != nil {
		fmt.Fprintf(os.Stderr, "create %s: %v\n", resource, err)
	}
}

// steps returns a task with the named steps. script holds directives for the simulated kubelet, such as sleep=1s.
func steps(script string, names ...string) *crds.TaskSpec {
	spec := &crds.TaskSpec{}
	for _, name := range names {
		spec.Steps = append(spec.Steps, crds.Step{Name: name, Image: "registry.example.com/go", Script: "#!/bin/sh\n" + script + "\n"})
	}
	return spec
}

// taskRun returns run n. Durations vary, and every ninth run fails.
func taskRun(ns string, n int) *crds.TaskRun {
	script := fmt.Sprintf("sleep=%dms", 150*(n%7))
	if n%9 == 0 {
		script += " exit=1"
	}
	return &crds.TaskRun{
		APIVersion: "tekton.dev/v1", Kind: crds.KindTaskRun,
		Namespace: ns, Name: fmt.Sprintf("build-%d", n),
		Spec: crds.TaskRunSpec{TaskSpec: steps(script, "fetch", "build", "test")},
	}
}

func pipeline(ns string) *crds.Pipeline {
	p := &crds.Pipeline{
		APIVersion: "tekton.dev/v1", Kind: crds.KindPipeline,
		Namespace: ns, Name: "release",
	}
	for _, name := range []string{"lint", "unit", "image", "deploy"} {
		p.Spec.Tasks = append(p.Spec.Tasks, crds.PipelineTask{Name: name, TaskSpec: &crds.EmbeddedTask{TaskSpec: *steps("sleep=500ms", "fetch", name)}})
	}
	return p
}

func pipelineRun(ns string, n int) *crds.PipelineRun {
	return &crds.PipelineRun{
		APIVersion: "tekton.dev/v1", Kind: crds.KindPipelineRun,
		Namespace: ns, Name: fmt.Sprintf("release-%d", n),
		Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "release"}},
	}
}
