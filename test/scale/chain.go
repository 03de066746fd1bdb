package main

import (
	"context"
	"encoding/json"
	"fmt"
	"syscall"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// The numbers of tasks in the two chains.
const shortChain, longChain = 30, 300

// chain measures the CPU time for one PipelineRun, in which each task uses a result of the previous one. Every task makes the
// controller write the run's status, so a cost that depends on the run's size grows with the square of the tasks.
func (s benchEnv) chain(ctx context.Context, tasks int) (benchmark.Sample, error) {
	where := []string{fmt.Sprint("chain-", tasks, "-", time.Now().Unix())}
	if err := s.createNamespaces(ctx, where); err != nil {
		return nil, err
	}
	c, err := s.startShipped(ctx, "chain")
	if err != nil {
		return nil, err
	}
	defer c.stop(syscall.SIGTERM)
	if err := s.runChain(ctx, where[0], "warm-up", 3); err != nil {
		return nil, err
	}
	before, serverBefore, err := s.readWhenIdle(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := s.runChain(ctx, where[0], "chain", tasks); err != nil {
		return nil, err
	}
	after, serverAfter, err := s.readWhenIdle(ctx, c)
	if err != nil {
		return nil, err
	}
	return benchmark.Sample{
		"cpu":          after.CPU - before.CPU,
		"cpu-each":     (after.CPU - before.CPU) * 1000 / float64(tasks),
		"api-cpu-each": (serverAfter.CPU - serverBefore.CPU) * 1000 / float64(tasks),
		"rss-peak":     after.PeakRSS / mebibyte,
	}, s.clear(ctx, where)
}

// runChain waits on the API server for the run to succeed, because reading the controller's metrics would add to its CPU time.
func (s benchEnv) runChain(ctx context.Context, namespace, name string, length int) error {
	type object = map[string]any
	taskSpec := object{
		"params": []object{{"name": "in"}}, "results": []object{{"name": "digest"}},
		"steps": []object{{"name": "s", "image": "busybox", "command": []string{"sh", "-c", "printf x > $(results.digest.path)"}}},
	}
	tasks, value := make([]object, length), "x"
	for i := range tasks {
		tasks[i] = object{"name": fmt.Sprint("t", i), "params": []object{{"name": "in", "value": value}}, "taskSpec": taskSpec}
		value = fmt.Sprintf("$(tasks.t%d.results.digest)", i)
	}
	run, err := json.Marshal(object{
		"apiVersion": "tekton.dev/v1", "kind": "PipelineRun", "metadata": object{"name": name}, "spec": object{"pipelineSpec": object{"tasks": tasks}},
	})
	if err != nil {
		return err
	}
	if _, err := s.Kubectl(ctx, string(run), "create", "-n", namespace, "-f", "-"); err != nil {
		return err
	}
	if _, err := s.Kubectl(ctx, "", "wait", "-n", namespace, "pipelinerun/"+name, "--for=jsonpath={.status.completionTime}", "--timeout=10m"); err != nil {
		return err
	}
	completed, err := testcluster.Get[testcluster.Run](ctx, s.Tekton, namespace, "pipelineruns", name)
	if condition := completed.Status.Succeeded(); err == nil && condition.Status != "True" {
		return fmt.Errorf("the chain has failed: %s", condition)
	}
	return err
}
