package main

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strconv"
	"time"

	"sigs.k8s.io/yaml"

	"millrace/test/util/benchmark"
)

// total names the main value of a workload's samples.
const total = "total"

// A workload is a job that each side does once per round.
type workload struct {
	name    string
	without []string // the sides that skip this workload
	rounds  int      // if set, it overrides -rounds
	// measure runs the workload once. The names of the objects that it creates start with name.
	measure func(ctx context.Context, s side, name string) (benchmark.Sample, error)
	rows    []row
}

// workloads returns all workloads, in the order of the results table. Their targets are in table.go.
// Only noop and typical show what the feature flags gain. The others compare Millrace's defaults with the tuned Tekton, except scale.
func workloads() []workload {
	return []workload{
		{name: "noop", without: []string{released, prestart}, measure: noop, rows: []row{{total, "s", "%.2f"}}},
		{name: "chain", without: []string{tekton, released, tuned}, measure: chainWithoutPulls, rows: []row{{total, "s", "%.1f"}}},
		{name: "pull", without: []string{bare, tekton, released, tuned}, measure: chainWithPulls, rows: []row{{total, "s", "%.1f"}}},
		{name: "typical", without: []string{bare, released}, measure: typical, rows: []row{
			{total, "s", "%.1f"}, {inEngine, "s of that in the engine", "%.2f"}, {inScheduler, "s to schedule pods and bind the PVC", "%.2f"},
			{inStart, "s to start pods", "%.2f"}, {inReport, "s to report exits", "%.2f"},
		}},
		{name: "steps", without: []string{bare, tekton, tuned, prestart}, measure: manySteps, rows: []row{{total, "s", "%.2f"}}},
		{name: "build", without: []string{bare, tekton, released, tuned, prestart}, measure: build,
			rows: append([]row{{total, "s", "%.1f"}}, costRows()...)},
		{name: "scale", without: []string{bare, tunedTekton, tuned, prestart}, rounds: 1, measure: scale, rows: slices.Concat(
			[]row{{storedTotal, "KB of one completed build", "%.0f"}, {storedPods, "KB of its pods", "%.0f"}},
			[]row{{startupSeconds, "s until the restarted engine is idle", "%.0f"}, {idleMemory, "engine memory then, MiB", "%.0f"}},
			[]row{{total, "s to start the builds", "%.0f"}}, costRows(), []row{{enginePeak, "engine peak memory, MiB", "%.0f"}})},
	}
}

func costRows() []row {
	return []row{
		{etcdTotal, "KB written to etcd", "%.0f"},
		{"pods", "KB of that for pods", "%.0f"},
		{"taskruns", "KB for TaskRuns", "%.0f"},
		{"pipelineruns", "KB for PipelineRuns", "%.0f"},
		{"other", "KB for other objects", "%.0f"},
		{apiCPU, "API server CPU, s", "%.2f"},
		{apiMemory, "API server memory, MiB", "%.0f"},
		{engineCPU, "engine CPU, s", "%.2f"},
		{engineMemory, "engine memory, MiB", "%.0f"},
	}
}

const (
	busybox = "busybox:1"
	tasks   = 5
	// These are the pipeline's input and expected output. Each of the five tasks appends "y" to the previous task's result.
	firstValue, lastValue = "x", "xyyyyy"
)

// noop measures the seconds from creation to success of a TaskRun, or a bare pod, that only runs echo.
func noop(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	kind, spec := "TaskRun", object{"taskSpec": object{"steps": steps(busybox, "echo hi")}}
	if s.name == bare {
		kind, spec = "Pod", podSpec(busybox, "echo hi")
	}
	start := time.Now()
	_, err := s.run(ctx, kind, name, spec)
	return benchmark.Sample{total: time.Since(start).Seconds()}, err
}

//go:embed typical.yaml
var typicalRun []byte

// typical measures the overhead of typical.yaml, and where it arises.
func typical(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	const work = 2 * time.Second
	stages := []stage{
		{[]string{"clone"}, work}, {[]string{"lint", "test"}, work}, {[]string{"build"}, work}, {[]string{"deploy"}, work}, {[]string{"notify"}, 0},
	}
	var run struct {
		Spec object `json:"spec"`
	}
	if err := yaml.Unmarshal(typicalRun, &run); err != nil {
		return nil, err
	}
	stop, err := s.recordTimeline(ctx, name)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	_, err = s.run(ctx, "PipelineRun", name, run.Spec)
	end := time.Now()
	if times := stop(); err == nil {
		return times.divide(stages, start, end)
	}
	return nil, err
}

// manySteps measures the seconds from the creation of a TaskRun with 20 steps until its first step runs.
func manySteps(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	scripts := slices.Repeat([]string{"true"}, 20)
	scripts[0] = "#!/bin/bash\nprintf %s $EPOCHREALTIME >$(results.out.path)"
	start := time.Now()
	run, err := s.run(ctx, "TaskRun", name, object{"taskSpec": object{"results": []object{{"name": "out"}}, "steps": steps(busybox, scripts...)}})
	if err != nil {
		return nil, err
	}
	ran, err := strconv.ParseFloat(run.Result("out"), 64)
	return benchmark.Sample{total: ran - float64(start.UnixMicro())/1e6}, err
}

// work returns how many seconds task i sleeps. The durations differ so that container exits do not line up with
// the kubelet's once-a-second polling.
func work(i int) float64 { return 2.1 + 0.2*float64(i) }

func sleepScript(i int) string { return fmt.Sprintf("sleep %.1f", work(i)) }

func chainWithoutPulls(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	return chain(ctx, s, name, func(int) string { return busybox })
}

// chainWithPulls times five sequential tasks that must each pull an image. The test cluster delays each pull of a slow-pull/ image by 3 s.
func chainWithPulls(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	return chain(ctx, s, name, func(i int) string { return fmt.Sprintf("slow-pull/%s-%s-%d:1", s.namespace, name, i) })
}

// chain runs five sequential tasks and returns the overhead in seconds: the elapsed time minus the time that the tasks sleep.
func chain(ctx context.Context, s side, name string, image func(task int) string) (benchmark.Sample, error) {
	start := time.Now()
	var err error
	if s.name == bare {
		err = chainPods(ctx, s, name, image)
	} else {
		_, err = s.run(ctx, "PipelineRun", name, object{"pipelineSpec": chainSpec(image)})
	}
	overhead := time.Since(start).Seconds()
	for i := range tasks {
		overhead -= work(i)
	}
	if err == nil && s.name != bare {
		err = s.checkResult(ctx, name)
	}
	return benchmark.Sample{total: overhead}, err
}

// chainPods imitates a pipeline with bare pods. It runs them in sequence, passing each pod's termination message to the next.
func chainPods(ctx context.Context, s side, name string, image func(task int) string) error {
	value := firstValue
	for i := range tasks {
		script := fmt.Sprintf("%s\nprintf %%s %sy >/dev/termination-log", sleepScript(i), value)
		status, err := s.run(ctx, "Pod", fmt.Sprintf("%s-t%d", name, i), podSpec(image(i), script))
		if err != nil {
			return err
		}
		if state := status.terminated(); state != nil {
			value = state.Message
		}
	}
	return checkValue(value)
}

// checkResult returns an error unless the PipelineRun's last task produced the expected result value.
func (c *cluster) checkResult(ctx context.Context, run string) error {
	last, err := c.await(ctx, "TaskRun", fmt.Sprintf("%s-t%d", run, tasks-1), status.succeeded)
	if err != nil {
		return err
	}
	return checkValue(last.Result("out"))
}

func checkValue(value string) error {
	if value != lastValue {
		return fmt.Errorf("the last task's result is %q, want %q", value, lastValue)
	}
	return nil
}

// chainSpec returns a Pipeline spec in which each task sleeps, appends "y" to the previous task's result and writes that as its own.
func chainSpec(image func(task int) string) object {
	all, value := make([]object, tasks), firstValue
	for i := range all {
		script := sleepScript(i) + "\nprintf %s \"$(params.in)y\" >$(results.out.path)"
		all[i] = object{"name": fmt.Sprint("t", i), "params": []object{{"name": "in", "value": value}}, "taskSpec": object{
			"params": []object{{"name": "in"}}, "results": []object{{"name": "out"}}, "steps": steps(image(i), script),
		}}
		value = fmt.Sprintf("$(tasks.t%d.results.out)", i)
	}
	return object{"tasks": all}
}

func steps(image string, scripts ...string) []object {
	all := make([]object, len(scripts))
	for i, script := range scripts {
		all[i] = object{"name": fmt.Sprint("s", i), "image": image, "script": script}
	}
	return all
}

func podSpec(image, script string) object {
	return object{"restartPolicy": "Never", "containers": []object{{"name": "s0", "image": image, "command": []string{"sh", "-c", script}}}}
}
