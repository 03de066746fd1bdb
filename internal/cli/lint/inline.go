package lint

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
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
	if p.severity != Error || p.Reason != finding.UndeclaredParam || o.signature == nil {
		return p
	}
	isInlined, isAdmitted := o.inlinedWith != nil, p.Certainty == finding.RunWillFail
	v, isParam := reference.Of("params", p.Variable)
	isPassed := isParam && (o.passedParams[v.Name] || o.inlinedWith.hasParam(v.Name))
	switch {
	case isPassed && isInlined:
		return p.excused("valid only where Pipelines-as-Code inlines it")
	case isPassed && isAdmitted:
		return p.excused("valid only where it is passed")
	default:
		return p
	}
}

// excused returns the problem as a warning that predicts no failure, and displays the excuse after it.
func (p problem) excused(excuse string) problem {
	if p.Certainty == finding.RunWillFail {
		p.Certainty = finding.NoFailure
	}
	p.Detail = fmt.Sprintf("%s (%s)", p.Message(), excuse)
	p.severity, p.Finding = Warning, p.WithCertainty(finding.NoFailure)
	return p
}
