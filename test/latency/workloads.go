package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	"millrace/test/util/benchmark"
	"millrace/test/util/testcluster"
)

// total names the main value of a workload's samples.
const total = "total"

// A workload is a job that each side does once per round.
type workload struct {
	name    string
	timed   bool   // the result is a duration, so nothing else may run meanwhile
	without string // the side that skips this workload, if any
	// measure runs the workload once. The names of the objects that it creates start with name.
	measure func(ctx context.Context, s side, name string) (benchmark.Sample, error)
	rows    []row
}

// workloads returns all workloads, in the order of the results table. Their targets are in table.go.
func workloads() []workload {
	return []workload{
		{name: "noop", timed: true, without: prestart, measure: noop, rows: []row{{total, "s", "%.2f"}}},
		{name: "chain", timed: true, measure: chainWithoutPulls, rows: []row{{total, "s", "%.1f"}}},
		{name: "pull", timed: true, without: bare, measure: chainWithPulls, rows: []row{{total, "s", "%.1f"}}},
		{name: "etcd", without: bare, measure: etcdWrites, rows: []row{
			{total, "KB", "%.0f"},
			{"pods", "KB for pods", "%.0f"},
			{"taskruns", "KB for TaskRuns", "%.0f"},
			{"pipelineruns", "KB for the PipelineRun", "%.0f"},
			{"other", "KB for other objects", "%.0f"},
		}},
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

// etcdWrites measures the kilobytes written to etcd during a PipelineRun of five Tasks. The Tasks are as large as typical CI Tasks.
func etcdWrites(ctx context.Context, s side, name string) (benchmark.Sample, error) {
	if err := s.createCI(ctx); err != nil {
		return nil, err
	}
	name = strings.Replace(name, "etcd-", "ci", 1) // keep the run's name short, because its length affects the measured bytes
	before, err := s.EtcdRevision(ctx)
	if err != nil {
		return nil, err
	}
	if _, err := s.run(ctx, "PipelineRun", name, object{"pipelineRef": object{"name": "ci"}}); err != nil {
		return nil, err
	}
	if err := testcluster.Sleep(ctx, 5*time.Second); err != nil { // wait for the kubelet's final pod updates, so that they are counted
		return nil, err
	}
	after, err := s.EtcdRevision(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.checkResult(ctx, name); err != nil {
		return nil, err
	}
	written, err := s.EtcdWrites(ctx, before, after)
	sample := benchmark.Sample{}
	for resource, size := range written {
		if resource != "pods" && resource != "taskruns" && resource != "pipelineruns" {
			resource = "other"
		}
		sample[resource] += float64(size) / 1000
		sample[total] += float64(size) / 1000
	}
	return sample, err
}

// createCI creates the Pipeline and Tasks that are used to measure etcd writes, unless the cluster already has them.
func (s side) createCI(ctx context.Context) error {
	if s.hasCI {
		return nil
	}
	// Fill the scripts with words from Debian's copy of the GPL, because English compresses about as well as a real script.
	license, err := os.ReadFile("/usr/share/common-licenses/GPL-3")
	if err != nil {
		return err
	}
	words := regexp.MustCompile(`[a-z]{3,}`).FindAllString(string(license), -1)
	for i := range tasks {
		if err := s.create(ctx, "Task", fmt.Sprint("t", i), ciTask(words, i)); err != nil {
			return err
		}
	}
	s.hasCI = true
	return s.create(ctx, "Pipeline", "ci", pipelineSpec(func(i int) object { return object{"taskRef": object{"name": fmt.Sprint("t", i)}} }))
}

// ciTask returns a Task spec of realistic size: three steps with about 2 KB of script each, and ten params with descriptions.
func ciTask(words []string, i int) object {
	text := func(at, count int) string { return strings.Join(words[at:at+count], " ") }
	scripts := make([]string, 3)
	for step := range scripts {
		lines := make([]string, 30)
		for line := range lines {
			at := i*600 + step*200 + line*6
			lines[line] = fmt.Sprintf("[ -d /%s ] || echo %q", words[at], text(at, 6))
		}
		scripts[step] = strings.Join(lines, "\n")
	}
	params := make([]object, 10)
	for k := range params {
		params[k] = object{"name": fmt.Sprint("p", k), "default": "v", "description": text(3500+k*15, 15)}
	}
	spec := passingTask(busybox, scripts, params)
	spec["description"] = text(3000+i*50, 50)
	return spec
}

func chainSpec(image func(task int) string) object {
	return pipelineSpec(func(i int) object { return object{"taskSpec": passingTask(image(i), []string{sleepScript(i)}, nil)} })
}

// pipelineSpec returns a Pipeline spec in which each task receives the previous task's result as a param.
func pipelineSpec(task func(i int) object) object {
	all, value := make([]object, tasks), firstValue
	for i := range all {
		all[i] = task(i)
		all[i]["name"], all[i]["params"] = fmt.Sprint("t", i), []object{{"name": "in", "value": value}}
		value = fmt.Sprintf("$(tasks.t%d.results.out)", i)
	}
	return object{"tasks": all}
}

// passingTask returns a Task spec with one step per script. The last step appends "y" to the param "in" and writes it as the result "out".
func passingTask(image string, scripts []string, params []object) object {
	scripts[len(scripts)-1] += "\nprintf %s \"$(params.in)y\" >$(results.out.path)"
	return object{"params": append([]object{{"name": "in"}}, params...), "results": []object{{"name": "out"}}, "steps": steps(image, scripts...)}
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
