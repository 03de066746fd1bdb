package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/test/util/benchmark"
)

// These values divide a run's overhead. Each is a sum over the tasks on the critical path, and together they are the total.
const (
	inEngine    = "engine"    // from the run's creation or a reported exit until the next pod is created or adopted, or the run completes
	inScheduler = "scheduler" // from then until the pod has a node, which includes binding its PVC
	inStart     = "start"     // from then until its first step runs
	inReport    = "report"    // from the end of its work until the kubelet reports the exit of its steps
)

// podTimes holds the times at which a watch first showed each state of a task's pod.
type podTimes struct {
	owned     time.Time // it belongs to its TaskRun
	scheduled time.Time
	exited    time.Time // all steps have terminated
	started   time.Time // the first step began, as its entrypoint reports
}

// A timeline holds the podTimes of one PipelineRun, by pipeline task.
type timeline map[string]podTimes

// recordTimeline watches the pods of a PipelineRun until stop is called. The run must not exist yet.
func (c *cluster) recordTimeline(ctx context.Context, run string) (stop func() timeline, _ error) {
	pods, err := c.CoreV1().Pods(c.namespace).Watch(ctx, metav1.ListOptions{
		LabelSelector: crds.LabelPipelineRun + "=" + run + "," + crds.LabelPipelineTask, ResourceVersion: "0",
	})
	if err != nil {
		return nil, err
	}
	times, done := timeline{}, make(chan struct{})
	go func() {
		defer close(done)
		for event := range pods.ResultChan() {
			if pod, ok := event.Object.(*corev1.Pod); ok && event.Type != watch.Deleted {
				times.see(pod, time.Now())
			}
		}
	}()
	return func() timeline {
		pods.Stop()
		<-done
		return times
	}, nil
}

func (all timeline) see(pod *corev1.Pod, now time.Time) {
	task := pod.Labels[crds.LabelPipelineTask]
	times := all[task]
	first := func(at *time.Time, reached bool) {
		if at.IsZero() && reached {
			*at = now
		}
	}
	steps := collect.Filter(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return strings.HasPrefix(s.Name, "step-") })
	first(&times.owned, pod.Labels[crds.LabelWaiting] == "")
	first(&times.scheduled, pod.Spec.NodeName != "")
	first(&times.exited, len(steps) > 0 && !slices.ContainsFunc(steps, func(s corev1.ContainerStatus) bool { return s.State.Terminated == nil }))
	for _, step := range steps {
		if started := startOfStep(step); !started.IsZero() && (times.started.IsZero() || started.Before(times.started)) {
			times.started = started
		}
	}
	all[task] = times
}

// startOfStep returns the time in a step's termination message, or zero. Unlike a status, the message has milliseconds.
func startOfStep(step corev1.ContainerStatus) (started time.Time) {
	var entries []struct {
		Key   string `json:"key"`
		Value string `json:"value"`
	}
	if step.State.Terminated == nil || json.Unmarshal([]byte(step.State.Terminated.Message), &entries) != nil {
		return started
	}
	for _, entry := range entries {
		if entry.Key == "StartedAt" {
			started, _ = time.Parse(time.RFC3339, entry.Value) // divide reports a step without a time
		}
	}
	return started
}

// A stage is a set of parallel tasks that all work for the same time. The next stage waits for all of them.
type stage struct {
	tasks []string
	work  time.Duration
}

// divide attributes the time from start to end, apart from the stages' work. It logs each task on the critical path.
func (all timeline) divide(stages []stage, start, end time.Time) (benchmark.Sample, error) {
	parts, previous := benchmark.Sample{}, start
	for _, s := range stages {
		task := slices.MaxFunc(s.tasks, func(a, b string) int { return all[a].exited.Compare(all[b].exited) })
		t := all[task]
		if t.started.IsZero() || t.exited.IsZero() {
			return nil, errors.New("the watch has not shown the start and the exit of task " + task)
		}
		scheduled := slices.MaxFunc([]time.Time{t.owned, t.scheduled}, time.Time.Compare) // a prestarted pod already has its node
		spans := []time.Duration{t.owned.Sub(previous), scheduled.Sub(t.owned), t.started.Sub(scheduled), t.exited.Sub(t.started) - s.work}
		var line strings.Builder
		for i, name := range []string{inEngine, inScheduler, inStart, inReport} {
			parts[name] += spans[i].Seconds()
			fmt.Fprintf(&line, " %s=%-4d", name, spans[i].Milliseconds())
		}
		log.Printf("  %-7s%s ms", task, &line)
		previous = t.exited
	}
	parts[inEngine] += end.Sub(previous).Seconds()
	for _, name := range []string{inEngine, inScheduler, inStart, inReport} {
		parts[total] += parts[name]
	}
	return parts, nil
}
