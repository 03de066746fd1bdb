package pipelinerun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/reference"
)

// A task misuses a result if it reads past the end of an array, or passes the result to a
// param of another type. As in Tekton, that fails the run as soon as the result exists,
// and finally does not run.

// annotationMistyped, followed by a task's name, is a status annotation that describes a
// type mismatch. It is stored at the start, when both Tasks have been read.
const annotationMistyped = "millrace.dev/mistyped."

// mistypedResults returns an annotation for each task that passes a result to a param of
// another type.
func (d *decision) mistypedResults() map[string]string {
	found := map[string]string{}
	for _, t := range d.tasks {
		spec := d.specOfTask(t)
		if spec == nil {
			continue
		}
		for _, param := range t.Params {
			got, known := d.typeOfWholeResult(param.Value)
			if !known {
				continue
			}
			at := slices.IndexFunc(spec.Params, func(p crds.ParamSpec) bool { return p.Name == param.Name })
			if at >= 0 && defaulting.ParamType(spec.Params[at]) != got {
				found[annotationMistyped+t.Name] = fmt.Sprintf("invalid input params for task %s: param types don't match the user-specified type: [%s]; %s has the type %s",
					cmp.Or(localTask(t.PipelineTask), t.Name), param.Name, param.Value.StringVal, got)
			}
		}
	}
	return found
}

// typeOfWholeResult returns the declared type of the result, if value is one whole result.
func (d *decision) typeOfWholeResult(value crds.ParamValue) (_ crds.ParamType, known bool) {
	name, _ := reference.Whole(value.StringVal)
	r, ok := reference.OfTask(name)
	from := d.task(r.Task)
	if !ok || r.Kind != reference.Result || from == nil || !r.Whole && r.Name != resultName(r) {
		return "", false
	}
	if from.Matrix != nil {
		return crds.ParamTypeArray, true
	}
	spec := d.specOfTask(from)
	if spec == nil {
		return "", false
	}
	at := slices.IndexFunc(spec.Results, func(result crds.TaskResult) bool { return result.Name == r.Result })
	if at < 0 {
		return "", false
	}
	declared := resultType(spec.Results[at])
	return declared, declared != crds.ParamTypeString || !r.Whole // [*] of a string is not substituted
}

func resultType(result crds.TaskResult) crds.ParamType {
	if result.Type == "" && result.Properties != nil {
		return crds.ParamTypeObject
	}
	return cmp.Or(result.Type, crds.ParamTypeString)
}

// checkResultUse fails the run if a task that has not started misuses a result. It waits
// until every result that the task refers to exists.
func (d *decision) checkResultUse(t *task) *refusal {
	mistyped := d.Run.Status.Annotations[annotationMistyped+t.Name]
	if mistyped == "" && !slices.ContainsFunc(t.Refs, isIndexed) && !slices.ContainsFunc(t.WhenRefs, isIndexed) {
		return nil
	}
	refs := slices.Concat(t.WhenRefs, t.Refs)
	if !d.loadResults(refs) || slices.ContainsFunc(refs, d.unwritten) {
		return nil
	}
	for _, r := range d.unknown(refs) {
		if array, ok := d.vars.Arrays[resultName(r)]; ok && isIndexed(r) {
			return invalid("PipelineRun %s can't be Run; couldn't resolve all references: task %q refers to $(%s), which is out of bound of size %d", d.key(), t.Name, r.Name, len(array))
		}
	}
	if mistyped != "" {
		return invalid("Validation failed for pipelinerun %s with error %s", d.Run.Name, mistyped)
	}
	return nil
}

// isIndexed reports whether r ends in an array index.
func isIndexed(r reference.Task) bool {
	name, closed := strings.CutSuffix(r.Name, "]")
	return r.Kind == reference.Result && closed && strings.HasSuffix(strings.TrimRight(name, "0123456789"), "[")
}
