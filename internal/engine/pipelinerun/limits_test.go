package pipelinerun

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/planner"
)

// crafted builds runs with two lists of n items each. A nested loop over both lists could block a worker for minutes.
var crafted = map[string]func(n int, run *crds.PipelineRun, spec *crds.PipelineSpec){
	"taskRunSpecs and tasks": func(n int, run *crds.PipelineRun, spec *crds.PipelineSpec) {
		for i := range n {
			name := fmt.Sprintf("t%d", i)
			spec.Tasks = append(spec.Tasks, crds.PipelineTask{Name: name, TaskRef: &crds.TaskRef{Name: "x"}})
			run.Spec.TaskRunSpecs = append(run.Spec.TaskRunSpecs, crds.PipelineTaskRunSpec{PipelineTaskName: name})
		}
	},
	"workspaces of the pipeline and of a task": func(n int, run *crds.PipelineRun, spec *crds.PipelineSpec) {
		task := crds.PipelineTask{Name: "a", TaskRef: &crds.TaskRef{Name: "x"}}
		for i := range n {
			name := fmt.Sprintf("w%d", i)
			run.Spec.Workspaces = append(run.Spec.Workspaces, crds.WorkspaceBinding{Name: name, EmptyDir: &corev1.EmptyDirVolumeSource{}})
			spec.Workspaces = append(spec.Workspaces, crds.PipelineWorkspaceDeclaration{Name: name})
			task.Workspaces = append(task.Workspaces, crds.WorkspacePipelineTaskBinding{Name: name})
		}
		spec.Tasks = append(spec.Tasks, task)
	},
	"parameters and embedded tasks": func(n int, run *crds.PipelineRun, spec *crds.PipelineSpec) {
		for i := range n {
			run.Spec.Params = append(run.Spec.Params, crds.Param{Name: fmt.Sprintf("p%d", i), Value: crds.NewString("v")})
			task := crds.PipelineTask{Name: fmt.Sprintf("t%d", i), TaskSpec: &crds.EmbeddedTask{}}
			task.TaskSpec.Steps = []crds.Step{{Image: "x", Script: "echo $(params.p1)"}}
			spec.Tasks = append(spec.Tasks, task)
		}
	},
}

// The test measures thread CPU time, so load on the machine does not affect it.
func TestWorstCaseRunIsPlannedInLinearTime(t *testing.T) {
	for name, craft := range crafted {
		t.Run(name, func(t *testing.T) {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			took := func(n int) time.Duration {
				run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{}}}
				run.Name = "run"
				craft(n, run, run.Spec.PipelineSpec)
				o := planner.Observation{Run: run,
					Definitions: check.Definitions{Tasks: map[string]check.LocalTask{"x": {Spec: &crds.TaskSpec{Steps: []crds.Step{{Image: "x"}}}}}}}
				best := time.Hour
				for range 3 {
					from := threadTime()
					if p := plan(o, time.Unix(1, 0), Config{}); !strings.Contains(p.String(), "create TaskRun") {
						t.Fatal(p)
					}
					best = min(best, threadTime()-from)
				}
				return best
			}
			small, large := took(1000), took(6000)
			if large > 15*small+20*time.Millisecond {
				t.Errorf("1000 take %s, and 6000 take %s", small, large)
			}
		})
	}
}

// The params of all matrix combinations together count against the size limit for variable substitution.
func TestMatrixOverTheMemoryBudgetIsRejected(t *testing.T) {
	wide := &crds.Matrix{Params: crds.Params{{Name: "p", Value: crds.NewArray(strings.Split(strings.Repeat("a,", 255)+"a", ",")...)}}}
	included := &crds.Matrix{Params: wide.Params}
	product := &crds.Matrix{Params: slices.Clone(wide.Params)}
	for i := range 40000 {
		param := crds.Param{Name: fmt.Sprintf("q%d", i), Value: crds.NewString("v")}
		included.Include = append(included.Include, crds.MatrixInclude{Params: crds.Params{param}})
		param.Value = crds.NewArray("v")
		product.Params = append(product.Params, param)
	}
	embedded := &crds.EmbeddedTask{Steps: []crds.Step{{Image: "x"}}}
	for name, matrix := range map[string]*crds.Matrix{"include": included, "product": product} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "a",
			TaskSpec: embedded, Matrix: matrix}}}}}
		run.Name = "run"
		if p := plan(planner.Observation{Run: run}, time.Unix(1, 0), Config{}); !strings.Contains(p.String(), "too large") {
			t.Errorf("%s: %s", name, p)
		}
	}
}

// The test counts allocations instead of time, so load on the machine does not affect it.
func TestPlanningAllocationsGrowLinearlyWithTaskCount(t *testing.T) {
	work := map[int]float64{}
	for _, n := range []int{500, 2000} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{Tasks: shapes["chain"](n)}}}
		run.Name = "run"
		work[n] = testing.AllocsPerRun(2, func() { plan(planner.Observation{Run: run}, time.Unix(1, 0), Config{}) })
	}
	if work[2000] > 5*work[500] {
		t.Errorf("four times the tasks took %.0f allocations instead of %.0f", work[2000], work[500])
	}
}

func TestHugeResultInAMatrixCreatesNoChild(t *testing.T) {
	h := newHarness(t, runOfTasks("", `
    - {name: a, taskSpec: {results: [{name: list, type: array}], steps: [{image: x}]}}
    - {name: b, matrix: {params: [{name: p, value: "$(tasks.a.results.list[*])"}]}, taskSpec: {steps: [{image: x}]}}`))
	h.Do("reconcile")
	h.Do("complete taskrun run-a\nresults: [{name: list, value: " + text(slices.Repeat([]string{"v"}, 10_000)) + "}]")
	h.wantOutput("reconcile", `pipelinerun run has failed (InvalidMatrixParameterTypes): [User error] `+
		`expected 0 <= combinations of the matrix of pipelineTask "b" <= 256; use fewer values or raise default-max-matrix-combinations-count`)
}

// Embedded pipelines have no names for cycle detection to compare, so only the depth limit applies to them.
func TestNestingDepthIsLimited(t *testing.T) {
	for depth, want := range map[int]corev1.ConditionStatus{check.MaxNesting: corev1.ConditionUnknown, check.MaxNesting + 1: corev1.ConditionFalse} {
		task := "{name: t, taskSpec: {steps: [{image: x}]}}"
		for range depth {
			task = "{name: a, pipelineSpec: {tasks: [" + task + "]}}"
		}
		h := newHarness(t, runOfTasks("", "    - "+task))
		h.Do("reconcile")
		if got, runs := h.pipelineRun("run").Succeeded(), len(h.Names(crds.KindPipelineRun)); got.Status != want || runs != depth+1 {
			t.Errorf("%d levels deep: got %d runs and the condition %+v, want %d runs and the status %s", depth, runs, got, depth+1, want)
		}
	}
}
