package lint

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
	"millrace/internal/api/validation"
	"millrace/internal/engine/variables"
)

// This file finds an index beyond the end of a run's array param. As on Tekton, that fails the run even in a task or step that is skipped.

// An indexChecker knows the values of a run's params.
type indexChecker struct {
	run    *Object
	values variables.Set
	holder *field.Path // the run's embedded spec, or its reference to a definition
}

func newIndexChecker(run *Object, declared crds.ParamSpecs, given crds.Params, holder *field.Path) indexChecker {
	c := indexChecker{run: run, values: variables.New(), holder: holder}
	c.values.SetParams(variables.Values(declared, given))
	return c
}

func checkTaskIndexes(run *Object, spec *crds.PipelineSpec, given crds.Params, holder *field.Path) {
	c, position := newIndexChecker(run, spec.Params, given, holder), 0
	eachTask(spec, holder, func(t *crds.PipelineTask, at *field.Path) {
		graph.TextsOutsideSpec(t, at, func(text graph.Text) {
			if text.ChecksIndexEarly(position >= len(spec.Tasks)) {
				reference.Each(text.Text, func(name string) { c.check(name, at) })
			}
		})
		position++
	})
}

func checkStepIndexes(run *Object, spec *crds.TaskSpec, given crds.Params, holder *field.Path) {
	c := newIndexChecker(run, spec.Params, given, holder)
	for i := range spec.Steps {
		validation.EachCommandReference(&spec.Steps[i], func(name string) { c.check(name, holder.Child("steps").Index(i)) })
	}
}

// check reports a reference in the task or step at a path. If admission has warned of it, that warning becomes the error.
func (c indexChecker) check(name string, at *field.Path) {
	if !c.values.IsOutOfRange(name) {
		return
	}
	problems, known := c.run.document.problems, false
	for i, p := range problems {
		if p.Variable == name && p.object == c.run && strings.HasPrefix(p.Field, at.String()) {
			problems[i], known = p.confirmed(), true
		}
	}
	if !known {
		c.run.reportFinding(ruleAdmission, Error, finding.Finding{
			Certainty: finding.RunWillFail, Variable: name,
			Field: c.holder.String(), Detail: fmt.Sprintf("$(%s): %s", name, c.values.FixForStaleParam(name)),
		})
	}
}
