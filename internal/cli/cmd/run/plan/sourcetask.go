package plan

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/variables"
)

// A sourceTask describes a task that may run, and the uploaded workspaces that it mounts. Each task of a nested pipeline has its own sourceTask.
type sourceTask struct {
	path       []string        // the pipeline task names from the top-level pipeline down to this task; empty for a TaskRun
	names      []string        // the possible names of its Task
	ref        Need            // its Task, if the cluster has to supply one
	spec       *crds.TaskSpec  // nil if the Task is not in the local files
	needs      map[string]bool // the paths of the tasks and nested pipelines that complete before it starts
	guarded    bool            // a when expression may skip it
	final      bool
	repeats    bool // it has retries or a matrix, so it may get several pods
	isPipeline bool // it stands for the tasks of a Pipeline that is not in the local files
	hasPod     bool // it is neither a custom task nor a Pipeline in the cluster

	params    map[string]crds.ParamValue      // its own
	inherited map[string]crds.ParamValue      // the params of the enclosing pipelines
	mounts    map[string]mount                // the task's workspaces that hold uploaded files, by name
	unmask    func(string) (string, []string) // see lint.Inputs.Unmask
}

// A mount is the part of an uploaded workspace that a task sees. The field upload is the workspace's name in the run.
type mount struct{ upload, subPath string }

func (t *sourceTask) name() string { return path.Join(t.path...) }

func (t *sourceTask) String() string {
	if len(t.path) == 0 {
		return "the run"
	}
	return fmt.Sprintf("task %q", t.name())
}

func (t *sourceTask) stepName(i int) string {
	return cmp.Or(t.spec.Steps[i].Name, fmt.Sprintf("unnamed-%d", i))
}

// usedText returns t's containers with its params filled in. If they are unknown, it returns the params.
func (t *sourceTask) usedText() string {
	if t.spec == nil {
		return jsonOf(t.params)
	}
	lines := strings.ReplaceAll(jsonOf([]any{t.spec.Steps, t.spec.StepTemplate}), `\n`, " ")
	return valuesOf(t.inherited, t.params).Text(lines)
}

// allText is like usedText, and adds the params that the containers may not use, and the names of the Task.
func (t *sourceTask) allText() string { return t.usedText() + jsonOf([]any{t.params, t.names}) }

func (t *sourceTask) uses(upload string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.mounts)), func(m mount) bool { return m.upload == upload })
}

func (t *sourceTask) follows(other *sourceTask) bool {
	for i := range other.path {
		if t.needs[strings.Join(other.path[:i+1], "/")] {
			return true
		}
	}
	return false
}

// sourceTasks returns the tasks of run, which is p.Run or a variant of it. mounts holds the workspaces of interest.
func (p *Plan) sourceTasks(run any, mounts map[string]mount) []*sourceTask {
	top := sourceTask{mounts: mounts, unmask: p.inputs.Unmask}
	switch run := run.(type) {
	case *crds.PipelineRun:
		return top.pipelineTasks(run.Spec.PipelineSpec, run.Spec.Params)
	case *crds.TaskRun:
		top.repeats = run.Spec.Retries > 0
		top.define(run.Labels, run.Spec.TaskRef, run.Spec.TaskSpec, run.Spec.Params)
	}
	return []*sourceTask{&top}
}

func (t *sourceTask) define(labels map[string]string, ref *crds.TaskRef, spec *crds.TaskSpec, passed crds.Params) {
	t.names, t.spec = []string{labels[crds.LabelTask]}, spec
	if ref != nil {
		t.names, t.ref = append(t.names, referenceNames(ref.Name, ref.ResolverRef)...), InCluster(crds.KindTask, ref.Name, ref.ResolverRef)
	}
	t.hasPod = spec != nil || refersToTask(ref)
	t.params = variables.Values(cmp.Or(spec, &crds.TaskSpec{}).Params, passed)
}

// pipelineTasks returns the tasks of spec. Here t stands for the whole pipeline. If spec is nil (the Pipeline is only in the cluster), the result is just t.
func (t *sourceTask) pipelineTasks(spec *crds.PipelineSpec, passed crds.Params) (all []*sourceTask) {
	if spec == nil {
		t.isPipeline, t.params = true, variables.Values(nil, passed)
		return []*sourceTask{t}
	}
	params := map[string]crds.ParamValue{}
	maps.Copy(params, t.inherited)
	maps.Copy(params, variables.Values(spec.Params, passed))
	values := valuesOf(params)
	g, _ := graph.Draw(spec, field.NewPath("spec")) // lint has already reported any errors
	order, needs := slices.Clone(g.Order), make([]map[string]bool, len(g.Nodes))
	for i := range spec.Finally {
		order = append(order, len(spec.Tasks)+i)
	}
	for _, i := range order {
		node := g.Nodes[i]
		needs[i] = map[string]bool{}
		maps.Copy(needs[i], t.needs)
		for _, need := range node.Needs {
			maps.Copy(needs[i], needs[need])
			needs[i][path.Join(path.Join(t.path...), g.Nodes[need].Name)] = true
		}
		runs, certain := t.evaluate(node.When, values)
		if !runs {
			continue
		}
		child := &sourceTask{
			path: append(slices.Clip(t.path), node.Name), needs: needs[i], guarded: t.guarded || !certain, final: t.final || node.Final,
			inherited: params, unmask: t.unmask, repeats: t.repeats || node.Retries > 0 || node.Matrix != nil,
		}
		child.bind(node.PipelineTask, t.mounts, values)
		switch own := values.Params(node.Params); {
		case node.PipelineSpec != nil:
			all = append(all, child.pipelineTasks(node.PipelineSpec, own)...)
			continue
		case node.TaskSpec != nil && !node.TaskSpec.IsCustom():
			child.define(node.TaskSpec.Metadata.Labels, node.TaskRef, &node.TaskSpec.TaskSpec, own)
		default:
			child.define(nil, node.TaskRef, nil, own)
			child.isPipeline = node.PipelineRef != nil
		}
		all = append(all, child)
	}
	return all
}

// bind sets t.mounts from the task's bindings. outer holds the enclosing pipeline's workspaces that contain uploaded files.
func (t *sourceTask) bind(task *crds.PipelineTask, outer map[string]mount, values variables.Set) {
	t.mounts = map[string]mount{}
	propagated := inputUsage{params: map[string]bool{}, workspaces: map[string]bool{}}
	embedded := crds.PipelineTask{TaskSpec: task.TaskSpec, Params: task.Params}
	propagated.scanTask(&embedded)
	for name, m := range outer {
		// A nested pipeline inherits every uploaded workspace. Each of its tasks is checked separately for the ones that it uses.
		if (propagated.workspaces[name] || task.PipelineSpec != nil) && !passesWorkspace(task, name) {
			t.mounts[name] = m
		}
	}
	for _, w := range task.Workspaces {
		if m, ok := outer[cmp.Or(w.Workspace, w.Name)]; ok {
			t.mounts[w.Name] = mount{m.upload, path.Join(m.subPath, values.Text(w.SubPath))}
		}
	}
}

// valuesOf merges maps of params into one set of variables. A later map overrides an earlier one.
func valuesOf(sets ...map[string]crds.ParamValue) variables.Set {
	values := variables.New()
	for _, params := range sets {
		values.SetParams(params)
	}
	return values
}

// evaluate checks the when expressions of a task. It returns runs=false if they are known to skip the task.
// It returns certain=false if the outcome depends on CEL, or on a variable or placeholder whose value is unknown.
func (t *sourceTask) evaluate(when crds.WhenExpressions, values variables.Set) (runs, certain bool) {
	certain = true
	for _, w := range when {
		input, allowed := values.Text(w.Input), make([]string, 0, len(w.Values))
		for _, value := range w.Values {
			allowed = append(allowed, values.Elements(value)...)
		}
		text := input + " " + strings.Join(allowed, " ")
		switch _, placeholders := t.unmask(text); {
		case w.CEL != "" || strings.Contains(text, "$(") || len(placeholders) > 0:
			certain = false
		case slices.Contains(allowed, input) != (w.Operator == "in"):
			return false, true
		}
	}
	return true, certain
}
