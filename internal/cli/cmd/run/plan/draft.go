package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file lists the tasks of a run before it is built, so that the planner can decide how it gets the working tree.

// draft lists the tasks of target with their local definitions. Unlike build, it tolerates missing inputs, and errors in tasks that may be left out.
func (p *planner) draft(target *lint.Object) error {
	e, mounts := newEmbedder(p.Input), map[string]mount{}
	var run any
	var declared declarations
	var params *crds.Params
	if target.Kind == crds.KindTask || target.Kind == crds.KindTaskRun {
		r := &crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{}}}
		if target.Kind == crds.KindTask {
			r.Spec.TaskSpec = &definition[crds.Task](target).Spec
		} else {
			r = definition[crds.TaskRun](target)
		}
		r.Spec.TaskSpec, _ = e.draftTask(target, r.Spec.TaskRef, r.Spec.TaskSpec)
		run, declared, params, p.bindings = r, taskDeclarations(target, r.Spec.TaskSpec), &r.Spec.Params, r.Spec.Workspaces
	} else {
		r, owner, err := e.draftPipelineRun(target)
		if err != nil {
			return err
		}
		p.pipeline, p.owner = r.Spec.PipelineSpec, owner
		run, declared, params, p.bindings = r, pipelineDeclarations(owner, p.pipeline), &r.Spec.Params, r.Spec.Workspaces
	}
	if err := declared.bindParams(params, p.args.Params); err != nil {
		return err
	}
	p.supplyRequired(declared, params)
	for _, name := range slices.Concat(collect.Map(declared.workspaces, workspaceName), collect.Map(p.bindings, bindingName)) {
		appendOnce(&p.workspaces, name)
		mounts[name] = mount{upload: name}
	}
	maps.Copy(mounts, p.plan.enclosingMounts(p.bindings))
	p.tasks = e.plan.sourceTasks(run, mounts)
	return nil
}

// supplyRequired passes the values that the run will get for its required params, so that the draft shows which tasks have them.
func (p *planner) supplyRequired(d declarations, params *crds.Params) {
	isMissing := func(spec crds.ParamSpec) bool { return spec.Default == nil && !runspec.HasParam(*params, spec.Name) }
	var urls []string
	for _, spec := range d.params {
		if isMissing(spec) && urlParam.MatchString(normalize(spec.Name)) {
			urls = append(urls, spec.Name)
		}
	}
	if len(urls) == 1 && cloneWords.MatchString(jsonOf(p.Definitions.Target.Typed)+jsonOf(p.pipeline)) {
		p.params[urls[0]] = p.facts.url
	}
	for _, spec := range d.params {
		if value := cmp.Or(p.facts.value(spec.Name), p.params[spec.Name]); value != "" && isMissing(spec) {
			*params = append(*params, crds.Param{Name: spec.Name, Value: crds.NewString(value)})
		}
	}
}

func (e *embedder) draftPipelineRun(target *lint.Object) (run *crds.PipelineRun, owner *lint.Object, err error) {
	run, owner = &crds.PipelineRun{}, target
	if target.Kind == crds.KindPipelineRun {
		run = definition[crds.PipelineRun](target)
	}
	if ref := run.Spec.PipelineRef; ref != nil {
		if owner, err = e.find(target, crds.KindPipeline, ref.Name, ref.ResolverRef); err != nil {
			return nil, nil, err
		} else if owner == nil {
			return run, target, nil
		}
	}
	if owner.Kind == crds.KindPipeline {
		run.Spec.PipelineSpec = &definition[crds.Pipeline](owner).Spec
	}
	spec := cmp.Or(run.Spec.PipelineSpec, &crds.PipelineSpec{})
	if g, _ := graph.Draw(spec, field.NewPath("spec")); len(spec.Tasks) == 0 || len(g.Order) < len(spec.Tasks) {
		return nil, nil, fmt.Errorf("%s has no valid list of tasks; run millrace lint %s", definitions.Describe(owner), owner.File())
	}
	for _, t := range runspec.Tasks(spec) {
		var written *crds.TaskSpec
		if t.TaskSpec != nil {
			written = &t.TaskSpec.TaskSpec
		}
		if task, name := e.draftTask(owner, t.TaskRef, written); name != "" {
			t.TaskSpec = &crds.EmbeddedTask{TaskSpec: *task, Metadata: crds.PipelineTaskMetadata{Labels: map[string]string{crds.LabelTask: name}}}
		}
	}
	return run, owner, nil
}

// draftTask returns the local Task that ref names, or else spec, with the local StepActions inlined. It ignores errors, which New reports.
func (e *embedder) draftTask(referrer *lint.Object, ref *crds.TaskRef, spec *crds.TaskSpec) (_ *crds.TaskSpec, name string) {
	if refersToTask(ref) {
		if local, _ := e.find(referrer, crds.KindTask, ref.Name, ref.ResolverRef); local != nil {
			referrer, spec, name = local, &definition[crds.Task](local).Spec, local.Name
		}
	}
	if spec != nil {
		_ = e.inlineStepActions(referrer, spec.Steps, spec.Params)
	}
	return spec, name
}
