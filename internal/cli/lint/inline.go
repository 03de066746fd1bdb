package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/api/validation"
	"millrace/internal/formats/pac"
)

// A propagation holds the params and workspaces of a PipelineRun of Pipelines-as-Code. That tool
// replaces pipelineRef and taskRef with embedded specs, which then inherit both from the run.
// A nil propagation has none.
type propagation struct {
	params, workspaces map[string]bool
}

func (p *propagation) hasParam(name string) bool     { return p != nil && p.params[name] }
func (p *propagation) hasWorkspace(name string) bool { return p != nil && p.workspaces[name] }

// markInlined sets inlinedWith on the runs of Pipelines-as-Code and on their Pipelines. A Pipeline
// with several runs gets the params and workspaces of all.
func markInlined(objects []*Object, index *objectIndex) {
	for _, o := range objects {
		run, ok := o.Typed.(*crds.PipelineRun)
		if !ok || !IsPipelinesAsCode(run) {
			continue
		}
		holder, spec := o, run.Spec.PipelineSpec
		if ref := run.Spec.PipelineRef; ref != nil {
			if holder = index.find(o, crds.KindPipeline, ref.Name).likeliest; holder == nil {
				continue
			}
			if pipeline, decoded := holder.Typed.(*crds.Pipeline); decoded {
				spec = &pipeline.Spec
				reportDroppedAnnotations(holder, run)
			}
		}
		if holder.inlinedWith == nil {
			holder.inlinedWith = &propagation{params: map[string]bool{}, workspaces: map[string]bool{}}
			if spec != nil {
				holder.inlinedWith.params = namesOf(spec.Params, func(p crds.ParamSpec) string { return p.Name })
			}
		}
		for _, param := range run.Spec.Params {
			holder.inlinedWith.params[param.Name] = true
		}
		for _, w := range run.Spec.Workspaces {
			holder.inlinedWith.workspaces[w.Name] = true
		}
	}
}

// reportDroppedAnnotations warns about a Pipeline's annotations that a run of Pipelines-as-Code does not get. Those of a Task are kept.
func reportDroppedAnnotations(pipeline *Object, run *crds.PipelineRun) {
	for _, name := range slices.Sorted(maps.Keys(pipeline.Typed.GetAnnotations())) {
		if _, overridden := run.Annotations[name]; !overridden && strings.HasPrefix(name, crds.KeyPrefix) {
			pipeline.report(ruleAnnotation, Warning, annotationPath(name).String(), fmt.Sprintf(
				"has no effect under Pipelines-as-Code, which copies only a Pipeline's spec: move it to the PipelineRun %q",
				cmp.Or(run.Name, run.GenerateName)))
		}
	}
}

// IsPipelinesAsCode reports whether a run has an annotation of Pipelines-as-Code.
func IsPipelinesAsCode(run *crds.PipelineRun) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(run.Annotations)), func(name string) bool { return strings.HasPrefix(name, pac.Prefix) })
}

// excuseIfPropagated turns admission's error about an undeclared param into a warning, if the
// definition is inlined and gets that param. Such a definition never reaches admission on its own.
func excuseIfPropagated(p problem) problem {
	o := p.object
	message, isAdmitted := strings.CutPrefix(p.message, validation.RunWillFail)
	if p.severity != Error || o.inlinedWith == nil && !isAdmitted || o.signature == nil || !strings.Contains(p.message, "non-existent variable") {
		return p
	}
	_, name, _, found := reference.Next(p.message)
	if v, ok := reference.Of("params", name); found && ok && (o.passedParams[v.Name] || o.inlinedWith.hasParam(v.Name)) {
		p.severity, p.message = Warning, message+" (valid only where Pipelines-as-Code inlines it)"
		if o.inlinedWith == nil {
			p.message = message + " (valid only where it is passed)"
		}
	}
	return p
}
