package pipelinerun

import (
	"fmt"
	"testing"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
)

// shapes builds the benchmark pipelines. Each task uses a result of the previous task (chain) or of the first task (fanout).
var shapes = map[string]func(n int) []crds.PipelineTask{
	"chain":  func(n int) []crds.PipelineTask { return tasksOf(n, func(i int) int { return i - 1 }) },
	"fanout": func(n int) []crds.PipelineTask { return tasksOf(n, func(int) int { return 0 }) },
}

func tasksOf(n int, after func(i int) int) []crds.PipelineTask {
	tasks := make([]crds.PipelineTask, n)
	for i := range tasks {
		tasks[i] = crds.PipelineTask{
			Name:   fmt.Sprintf("task-%d", i),
			Params: crds.Params{{Name: "p", Value: crds.NewString("v")}},
			TaskSpec: &crds.EmbeddedTask{
				Params: crds.ParamSpecs{{Name: "p"}}, Results: []crds.TaskResult{{Name: "r"}},
				Steps: []crds.Step{{Image: "busybox", Script: "echo $(params.p) $(params.q) > $(results.r.path)"}}},
		}
		if i > 0 {
			tasks[i].Params[0].Value = crds.NewString(fmt.Sprintf("$(tasks.task-%d.results.r)", after(i)))
		}
	}
	return tasks
}

// BenchmarkPipelineRun measures the planning time per task, from the start of a run to its completion.
func BenchmarkPipelineRun(b *testing.B) {
	for _, shape := range []string{"chain", "fanout"} {
		for _, n := range []int{25, 50, 100, 200} {
			b.Run(fmt.Sprintf("%s/%d", shape, n), func(b *testing.B) {
				run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{
					Params:       crds.Params{{Name: "q", Value: crds.NewString("q")}},
					PipelineSpec: &crds.PipelineSpec{Tasks: shapes[shape](n)},
				}}
				run.Name = "run"
				for b.Loop() {
					planToCompletion(b, clone(run))
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/task")
			})
		}
	}
}

// planToCompletion completes the children one at a time, in creation order, and plans after each.
func planToCompletion(b *testing.B, run *crds.PipelineRun) {
	b.Helper()
	w := newWorld(b, run)
	for ended := 0; !w.run.IsDone(); ended++ {
		w.reconcileUnchecked()
		if ended < len(w.created) {
			w.end(w.created[ended], "Succeeded", crds.TaskRunResult{Name: "r", Value: crds.NewString("v")})
		}
	}
}

// reconcileUnchecked is like reconcile, but skips the assertions and deep copies, which would distort a benchmark.
func (w *world) reconcileUnchecked() {
	o := planner.Observation{
		Run: w.run, Confirmed: true, Children: pointers(w.children),
		Gone: map[string]bool{}, Results: map[string][]crds.TaskRunResult{}, Rejected: planner.Rejections{},
	}
	for {
		p := plan(o, w.now, w.config)
		for _, action := range p.Actions {
			switch a := action.(type) {
			case planner.PatchStatus:
				w.run.Status = a.Status
			case planner.PatchMetadata:
				w.run.Labels = collect.Merged(w.run.Labels, a.Labels)
			case planner.CreateTaskRun:
				w.created = append(w.created, a.Run.Name)
				w.children = append(w.children, dag.Child{Kind: crds.KindTaskRun, Name: a.Run.Name, PipelineTask: a.Run.Labels[crds.LabelPipelineTask]})
			}
		}
		if !planner.HasLookups(p) {
			return
		}
		w.answer(&o, p)
	}
}
