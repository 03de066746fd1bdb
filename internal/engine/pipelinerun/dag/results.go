package dag

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/variables"
)

// artifactsResultName names a pseudo-result that holds a TaskRun's artifacts, so that one read of
// the child yields both results and artifacts. No variable reference can contain this name.
const artifactsResultName = "(artifacts)"

// WithArtifacts returns a TaskRun's results and artifacts in the form that Input.Results takes.
func WithArtifacts(results []crds.TaskRunResult, artifacts *crds.Artifacts) []crds.TaskRunResult {
	if artifacts == nil {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: artifactsResultName, Value: crds.NewString(artifactJSON(artifacts))})
}

// ResultsOf returns a child's results. If they have not been read, it adds the child to NeededResults.
func (d *DAG) ResultsOf(child string) (results []crds.TaskRunResult, known bool) {
	results, known = d.Results[child]
	if !known {
		d.neededResults[child] = true
	}
	return results, known
}

func artifactJSON[T *crds.Artifacts | []crds.ArtifactValue](value T) string {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(err) // encoding strings and booleans as JSON cannot fail
	}
	return string(raw)
}

// NeededResults returns the children whose results the caller must add to Input.Results.
func (d *DAG) NeededResults() []string {
	if len(d.neededResults) == 0 {
		return nil // avoids an allocation in the common case
	}
	return slices.Sorted(maps.Keys(d.neededResults))
}

// LoadReferencedResults calls LoadResults for everything that t refers to.
func (d *DAG) LoadReferencedResults(t *Task) bool {
	return d.LoadResults(slices.Concat(t.WhenRefs, t.Refs, d.Scope.BindingRefs()))
}

// LoadResults sets a variable for each task result that refs names. It returns false if the results
// of a child still have to be read.
func (d *DAG) LoadResults(refs []reference.Task) bool {
	loaded := true
	for _, r := range refs {
		from := d.Task(r.Task)
		if from == nil || r.Kind == reference.State {
			continue
		}
		if r.Kind == reference.MatrixLength {
			length := max(len(from.Runs), from.size)
			if !from.DynamicMatrix {
				length = d.Scope.MaxChildren(from.Node)
			}
			d.Scope.Vars.Strings[r.Name] = strconv.Itoa(length)
			continue
		}
		loaded = d.loadTaskResults(from) && loaded
		if r.Kind == reference.ResultLength && !d.lacksCombination(from) {
			d.Scope.Vars.Strings[r.Name] = strconv.Itoa(len(d.Scope.Vars.Arrays[expand.ResultName(r)]))
		}
	}
	return loaded
}

// IsMissing reports whether a child was deleted, or was submitted and cannot be found.
func (d *DAG) IsMissing(r Run) bool {
	return r.Child == nil || r.Child.UID == "" && d.Gone[r.Name]
}

// lacksCombination reports whether a child of a matrix is missing. Nothing shows what that child emitted, so the results of the
// others must not pass for the results of the matrix.
func (d *DAG) lacksCombination(t *Task) bool {
	return t.Matrix != nil && slices.ContainsFunc(t.Runs, d.IsMissing)
}

func (d *DAG) loadTaskResults(t *Task) bool {
	if !t.State.Finished() || t.resultsLoaded {
		return true
	}
	if t.unstarted() > 0 || d.lacksCombination(t) {
		return true
	}
	loaded := true
	for _, r := range t.Runs {
		if _, known := d.Results[r.Name]; !known && r.Child != nil {
			d.neededResults[r.Name] = true
			loaded = false
		}
	}
	if loaded {
		t.resultsLoaded = true
		d.setResultVariables(t)
		d.setArtifactVariables(t)
	}
	return loaded
}

// setResultVariables defines a task's result variables. Each result of a matrix becomes an array,
// ordered by child name as in Tekton.
func (d *DAG) setResultVariables(t *Task) {
	if t.Matrix == nil {
		for _, r := range t.Runs {
			for _, result := range d.Results[r.Name] {
				expand.SetResult(d.Scope.Vars, t.Name, result.Name, variables.LiteralValue(result.Value))
				// A CustomRun has only string results; a JSON array is also usable as an array.
				var array []string
				if r.Kind == crds.KindCustomRun && json.Unmarshal([]byte(result.Value.StringVal), &array) == nil && len(array) > 0 {
					expand.SetResult(d.Scope.Vars, t.Name, result.Name, variables.LiteralValue(crds.NewArray(array...)))
				}
			}
		}
		return
	}
	gathered := map[string][]string{}
	for _, r := range d.inResultOrder(t) {
		for _, result := range d.Results[r.Name] {
			gathered[result.Name] = append(gathered[result.Name], variables.Literal(expand.AsText(result.Value)))
		}
	}
	for name, values := range gathered {
		expand.SetResult(d.Scope.Vars, t.Name, name, crds.NewArray(values...))
	}
}

// setArtifactVariables defines $(tasks.TASK.inputs.NAME) and $(tasks.TASK.outputs.NAME). Without
// NAME, they refer to the first artifact. The artifacts of a matrix are merged.
func (d *DAG) setArtifactVariables(t *Task) {
	var parts []crds.Artifacts
	for _, r := range t.Runs {
		for _, result := range d.Results[r.Name] {
			var part crds.Artifacts
			if result.Name == artifactsResultName && json.Unmarshal([]byte(result.Value.StringVal), &part) == nil {
				parts = append(parts, part)
			}
		}
	}
	set := func(prefix string, artifacts []crds.Artifact) {
		for _, artifact := range slices.Backward(artifacts) {
			values := variables.Literal(artifactJSON(artifact.Values))
			d.Scope.Vars.Strings[prefix], d.Scope.Vars.Strings[prefix+"."+artifact.Name] = values, values
		}
	}
	all := crds.MergeArtifacts(parts...)
	set("tasks."+t.Name+".inputs", all.Inputs)
	set("tasks."+t.Name+".outputs", all.Outputs)
}

// SetStatusVariables defines $(tasks.T.status), $(tasks.T.reason) and $(tasks.status) for finally tasks.
func (d *DAG) SetStatusVariables() {
	if d.statusVariablesSet {
		return
	}
	d.statusVariablesSet = true
	aggregate := crds.PipelineRunReasonSuccessful
	for _, t := range d.Order {
		status, reason := "None", ""
		if len(t.Runs) > 0 && t.State != Skipped {
			reason = t.childReason()
		}
		switch {
		case t.State == Succeeded:
			status = string(crds.TaskRunReasonSuccessful)
		case t.State.Unsuccessful():
			status = string(crds.TaskRunReasonFailed)
			aggregate = crds.PipelineRunReasonFailed
		case t.State == Invalid: // the task did not run, but it fails the run
			aggregate = crds.PipelineRunReasonFailed
		case t.State == Skipped && aggregate == crds.PipelineRunReasonSuccessful:
			aggregate = crds.PipelineRunReasonCompleted
		}
		d.Scope.Vars.Strings["tasks."+t.Name+".status"] = status
		d.Scope.Vars.Strings["tasks."+t.Name+".reason"] = reason
	}
	d.Scope.Vars.Strings["tasks.status"] = string(aggregate)
}

// IsResultMissing reports whether r names a result that was not emitted. It ignores indexes and
// keys.
func (d *DAG) IsResultMissing(r reference.Task) bool {
	return r.Kind == reference.Result && !d.Scope.Vars.Known(expand.ResultName(r))
}

// UnresolvedRefs returns the references that have no value yet.
func (d *DAG) UnresolvedRefs(refs []reference.Task) []reference.Task {
	var missing []reference.Task
	for _, r := range refs {
		if r.Kind != reference.Output && r.Kind != reference.State && !d.Scope.Vars.Known(r.Name) {
			missing = append(missing, r)
		}
	}
	return missing
}
