package validation

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

// validateGraph checks dependencies between tasks. It rejects only what Tekton rejects.
func (r *validationReport) validateGraph(spec *crds.PipelineSpec, fldPath *field.Path) {
	g, faults := graph.Draw(spec, fldPath)
	for _, f := range faults {
		switch {
		case f.Kind == graph.Cycle: // addInvalidf would omit a long value, but this one lists the cycle's tasks
			r.addError(field.Invalid(f.At, f.Value, f.Detail))
		case tektonValidatesTaskRefsIn(f.Final, f.Place):
			r.addInvalidf(f.At, f.Value, "%s", f.Detail)
		default:
			r.warnRunWillFailf(f.At, f.Value, "%s", f.Detail)
		}
	}
	t := taskRefChecker{validationReport: r, graph: g, resultTypes: declaredResultTypes(g)}
	for i := range spec.Tasks {
		t.checkTask(&g.Nodes[i], fldPath.Child("tasks").Index(i))
	}
	for i := range spec.Finally {
		t.checkTask(&g.Nodes[len(spec.Tasks)+i], fldPath.Child("finally").Index(i))
	}
}

// tektonValidatesTaskRefsIn reports whether Tekton's admission checks task references in this field.
func tektonValidatesTaskRefsIn(isFinallyTask bool, place graph.Place) bool {
	if isFinallyTask {
		return place == graph.Params || place == graph.When
	}
	return place != graph.Spec
}

type taskRefChecker struct {
	*validationReport

	graph       *graph.Graph
	currentTask *graph.Node
	resultTypes map[resultKey]crds.ParamType
}

type resultKey struct{ task, result string }

func declaredResultTypes(g *graph.Graph) map[resultKey]crds.ParamType {
	types := map[resultKey]crds.ParamType{}
	for _, node := range g.Nodes {
		if node.TaskSpec == nil {
			continue
		}
		for _, result := range node.TaskSpec.Results {
			types[resultKey{node.Name, result.Name}] = defaulting.ParamType(crds.ParamSpec{Type: result.Type, Properties: result.Properties})
		}
	}
	return types
}

func (t taskRefChecker) checkTask(node *graph.Node, fldPath *field.Path) {
	t.currentTask = node
	graph.TextsWithTaskReferences(node.PipelineTask, fldPath, func(text graph.Text) {
		var found []reference.Task
		reference.EachTask(text.Text, func(ref reference.Task) { found = append(found, ref) })
		hasResultRef := slices.ContainsFunc(found, func(ref reference.Task) bool { return ref.Kind == reference.Result })
		for _, ref := range found {
			t.checkReference(ref, text, hasResultRef)
		}
	})
}

// reportInvalidRef adds an error if asError is true, and otherwise calls warnRunWillFailf.
func (t taskRefChecker) reportInvalidRef(asError bool, text graph.Text, ref reference.Task, message string) {
	detail := "$(" + ref.Name + "): " + message
	if asError {
		t.addInvalidf(text.At, field.OmitValueType{}, "%s", detail)
		return
	}
	t.warnRunWillFailf(text.At, field.OmitValueType{}, "%s", detail)
}

// reportInvalidStatusRef adds an error, or else a warning, for an invalid $(tasks.NAME.status).
func (t taskRefChecker) reportInvalidStatusRef(asError bool, text graph.Text, ref reference.Task, message string) {
	if asError {
		t.reportInvalidRef(true, text, ref, message)
		return
	}
	t.warnf(text.At, "$(%s): %s", ref.Name, message)
}

// checkReference checks one reference to another task. hasResultRef means that the same string also
// refers to a result. Tekton accepts an invalid $(tasks.NAME.status) in such a string, so it causes
// only a warning.
func (t taskRefChecker) checkReference(ref reference.Task, text graph.Text, hasResultRef bool) {
	var source *graph.Node
	if i, exists := t.graph.Find(ref.Task); exists {
		source = &t.graph.Nodes[i]
	}
	tektonChecks := text.Place == graph.Params || text.Place == graph.When
	isInTasks := source != nil && !source.Final
	switch {
	case ref.Kind == reference.State && !t.currentTask.Final:
		t.reportInvalidStatusRef(tektonChecks && !hasResultRef, text, ref,
			"task status is available only in finally tasks: move the task to finally, or use a result")
	case ref.Kind == reference.State && ref.Task != "" && !isInTasks:
		t.reportInvalidStatusRef(tektonChecks && !hasResultRef, text, ref,
			fmt.Sprintf("task %q is not in the pipeline's tasks: add it, or correct the name", ref.Task))
	case ref.Kind == reference.Output && !t.Artifacts:
		t.reportInvalidRef(text.Place == graph.Params, text, ref, artifactsDisabledMessage)
	case ref.Kind == reference.Output && artifactFieldPattern.MatchString(ref.Name):
		t.warnf(text.At, "$(%s) stays unexpanded, as in Tekton: use the artifact without .uri or .digest, which gives its values as JSON", ref.Name)
	case source == nil || ref.Kind == reference.State: // graph.Draw reports unknown tasks, and the cases above cover invalid status references
	case (ref.Kind == reference.MatrixLength || ref.Kind == reference.ResultLength) && source.Matrix == nil:
		t.reportInvalidRef(false, text, ref, fmt.Sprintf("task %q has no matrix: remove the reference", ref.Task))
	case ref.Kind == reference.Result:
		t.checkResultRef(ref, text, source)
	}
}

// checkResultRef checks a reference to a task result. It can check that the result is declared only
// if the source task is embedded.
func (t taskRefChecker) checkResultRef(ref reference.Task, text graph.Text, source *graph.Node) {
	tektonChecks := text.Place == graph.Params && !t.currentTask.Final
	if source.Matrix != nil && !ref.Whole {
		t.reportInvalidRef(tektonChecks, text, ref,
			fmt.Sprintf("task %q has a matrix, so its results are aggregated: use $(tasks.%s.results.%s[*])", ref.Task, ref.Task, ref.Result))
		return
	}
	if source.TaskSpec == nil || source.TaskSpec.IsCustom() {
		return
	}
	if kind, declared := t.resultTypes[resultKey{ref.Task, ref.Result}]; declared {
		if source.Matrix != nil && kind != crds.ParamTypeString {
			t.reportInvalidRef(tektonChecks, text, ref,
				fmt.Sprintf("the result has type %s, but a matrix aggregates only strings: declare it as a string", kind))
		} else if problem := StringResultProblem(ref); problem != "" && kind == crds.ParamTypeString {
			t.warnf(text.At, "%s", problem)
		}
		return
	}
	t.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, text.At,
		"$(%s): task %q declares no result %q: declare it in the results of its taskSpec", ref.Name, ref.Task, ref.Result)
}

// StringResultProblem describes a reference that selects an element or key, for a result that is a string. It returns "" for other references.
func StringResultProblem(ref reference.Task) string {
	v, _ := reference.Of("tasks."+ref.Task+".results", ref.Name)
	kind := crds.ParamTypeArray
	if _, keyed := v.Key(); keyed {
		kind = crds.ParamTypeObject
	} else if _, indexed := v.Index(); !indexed {
		return ""
	}
	return fmt.Sprintf(`$(%s) has no value, because result %q is a string: declare it with "type: %s"`, ref.Name, ref.Result, kind)
}

func pipelineContextVariables() map[string][]string {
	return map[string][]string{
		"context.pipelineRun":  {"name", "namespace", "uid"},
		"context.pipeline":     {"name"},
		"context.pipelineTask": {"retries"},
	}
}
