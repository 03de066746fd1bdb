package pipelinerun

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/engine/resolution"
	"millrace/test/util/verdicts"
)

// This test runs the webhook's test cases through the planner. If the webhook rejects a run or warns that it will fail,
// the planner must fail that run before it creates a child. Every other run must start.
func TestReconcilerAndWebhookAgreeOnWhichPipelineRunsAreInvalid(t *testing.T) {
	verdicts.Play(t, []string{"pipeline", "graph", "matrix", "when", "pipelinevariables", "pipelinerun"}, map[string]string{
		"# It does not take one of both, as Tekton has it.":      "the planner supports it",
		"# Tekton takes no text before the first reference.":     "the planner supports it",
		"# It uses nothing else, and arrays only as arguments.":  "detected by the TaskRun",
		"# Some variables are not for pod templates.":            "detected by the TaskRun",
		"# An index beyond the end is found by the run.":         "detected at run time",
		"# What the pipeline wants and does not get is told of.": "runOf supplies the missing values",
		"# A problem in an embedded task is certain":             "detected by the TaskRun",
		"# A step of a finally task uses an unknown":             "detected by the TaskRun",
		"# For instance here.":                                   "detected by the TaskRun",
		"# Tekton looks for no array of the pipeline":            "detected by the TaskRun",
		"# An object has keys, also beside a custom task.":       "the planner supports it",
		"# Beside a task of steps all parameters are named":      "the planner supports it",
		"# Brackets without quotes have no name in them.":        "the Task ignores the stale reference",
		"# They use nothing that nobody gives.":                  "the Task ignores the stale reference",
		"# Of finally Tekton looks at what the tasks say":        "the Task ignores the stale reference",
		"# An array is no part of a text, and an object is":      "the task is skipped",
	}, playVerdict)
}

func playVerdict(t *testing.T, text string, verdict verdicts.Verdict) {
	t.Helper()
	run, config := runOf(t, text)
	config.Resolver = resolution.IsCustom
	w := newWorld(t, run)
	w.config = config
	w.pipeline = &crds.Pipeline{Spec: crds.PipelineSpec{Tasks: []crds.PipelineTask{{Name: "a", TaskRef: &crds.TaskRef{Name: "t"}}}}}
	w.pipeline.Name = "p"
	w.tasks = map[string]*crds.TaskSpec{"t": {Results: []crds.TaskResult{{Name: "r"}, {Name: "s"}}, Steps: []crds.Step{{Image: "x"}}}}
	w.reconcile()
	w.reconcile() // the first only records a task that cannot start
	failed := w.run.IsDone() && w.run.IsFailed()
	if failed != (verdict != verdicts.Begins) || failed && len(w.created) > 0 {
		t.Errorf("admission verdict %s, but the planner created %v and reported %s\n%s", verdict, w.created, w.run.Succeeded().Message, text)
	}
}

// runOf parses an admission test case. It wraps a Pipeline in a run, and supplies any missing params and workspaces.
func runOf(t *testing.T, text string) (*crds.PipelineRun, Config) {
	t.Helper()
	var in struct {
		Options struct{ CEL, ParamEnum, Alpha bool }
	}
	run, pipeline := &crds.PipelineRun{}, &crds.Pipeline{}
	for _, into := range []any{&in, run, pipeline} {
		if err := yaml.Unmarshal([]byte(text), into); err != nil {
			t.Fatal(err)
		}
	}
	if run.Spec.PipelineRef == nil && run.Spec.PipelineSpec == nil && !strings.Contains(text, "A run says what to run") {
		run.Spec = crds.PipelineRunSpec{PipelineSpec: &pipeline.Spec}
		run.ObjectMeta = pipeline.ObjectMeta
	}
	if spec := run.Spec.PipelineSpec; spec != nil {
		provide(run, spec)
	}
	if run.Name == "" {
		run.Name = "run"
	}
	return run, Config{CEL: in.Options.CEL, Alpha: in.Options.Alpha, ParamEnum: in.Options.ParamEnum}
}

func provide(run *crds.PipelineRun, spec *crds.PipelineSpec) {
	given := map[string]bool{}
	for _, p := range run.Spec.Params {
		given[p.Name] = true
	}
	for _, p := range spec.Params {
		value := crds.NewString("x")
		switch defaulting.ParamType(p) {
		case crds.ParamTypeArray:
			value = crds.NewArray("x", "y", "z", "u")
		case crds.ParamTypeObject:
			value = crds.NewObject(map[string]string{"k": "x"})
		case crds.ParamTypeString:
		}
		if !given[p.Name] && p.Default == nil {
			given[p.Name] = true
			run.Spec.Params = append(run.Spec.Params, crds.Param{Name: p.Name, Value: value})
		}
	}
	bound := map[string]bool{}
	for _, w := range run.Spec.Workspaces {
		bound[w.Name] = true
	}
	for _, w := range spec.Workspaces {
		if !bound[w.Name] {
			bound[w.Name] = true
			run.Spec.Workspaces = append(run.Spec.Workspaces, crds.WorkspaceBinding{Name: w.Name, EmptyDir: &corev1.EmptyDirVolumeSource{}})
		}
	}
}
