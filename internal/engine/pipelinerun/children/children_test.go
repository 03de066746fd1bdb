package children

import (
	"testing"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/variables"
)

// Merging for each child would allocate a copy of the pod template for every task in a large pipeline.
func TestPodTemplateIsMergedOnceForAllChildRuns(t *testing.T) {
	class := "nvidia"
	d := &Builder{scope: &scope.Scope{Run: &crds.PipelineRun{Spec: crds.PipelineRunSpec{
		TaskRunTemplate: crds.PipelineTaskRunTemplate{PodTemplate: &crds.PodTemplate{NodeSelector: map[string]string{"zone": "a"}}},
		TaskRunSpecs:    []crds.PipelineTaskRunSpec{{PipelineTaskName: "own", PodTemplate: &crds.PodTemplate{RuntimeClassName: &class}}},
	}}}}
	for _, task := range []string{"own", "a"} {
		first := d.RunSpec(task)
		if n := testing.AllocsPerRun(1000, func() { d.RunSpec(task) }); n != 0 {
			t.Errorf("%s: a repeated merge made %v allocations, want 0", task, n)
		}
		if again := d.RunSpec(task); again.PodTemplate != first.PodTemplate || first.PodTemplate.NodeSelector["zone"] != "a" {
			t.Errorf("%s: %+v, then %+v", task, first.PodTemplate, again.PodTemplate)
		}
		if (first.PodTemplate.RuntimeClassName != nil) != (task == "own") {
			t.Errorf("%s: unexpected runtimeClassName %v", task, first.PodTemplate.RuntimeClassName)
		}
	}
	if d.RunSpec("b").PodTemplate != d.RunSpec("a").PodTemplate {
		t.Error("tasks without taskRunSpecs do not share one pod template")
	}
}

func TestTaskResultUsedAsSubPathCannotEscapeTheWorkspaceRoot(t *testing.T) {
	d := &Builder{scope: &scope.Scope{Run: &crds.PipelineRun{}}}
	v := variables.New().Marked().With(map[string]string{"tasks.a.results.r": variables.Literal("../x")})
	if b := d.childBinding(v, &graph.Node{PipelineTask: &crds.PipelineTask{}}, crds.WorkspaceBinding{}, "w", "$(tasks.a.results.r)"); b.SubPath != "x" {
		t.Errorf("got subPath %q, want x", b.SubPath)
	}
}

// The TaskRun reconciler reads param defaults for workspace bindings from an annotation. Custom task controllers do not read
// that annotation, so the defaults must already be substituted in a CustomRun.
func TestCustomRunWorkspaceBindingUsesTheParentsParamDefault(t *testing.T) {
	run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{Workspaces: []crds.WorkspaceBinding{{Name: "w", SubPath: "$(params.p)"}}}}
	run.Annotations = map[string]string{}
	variables.SetBindingDefaults(run.Annotations, nil, map[string]string{"params.p": "outer"})
	b := NewBuilder(&scope.Scope{Run: run, RunSpec: run.Spec, Vars: variables.New()}, &Config{})
	task := &crds.PipelineTask{Name: "a", Workspaces: []crds.WorkspacePipelineTaskBinding{{Name: "w"}}}
	child, err := b.CustomRun(Request{Name: "run-a", Task: &graph.Node{PipelineTask: task}})
	if err != nil || child.Spec.Workspaces[0].SubPath != "outer" {
		t.Errorf("got %+v, %v; want the subPath outer", child, err)
	}
}
