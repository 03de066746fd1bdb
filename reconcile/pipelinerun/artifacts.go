package pipelinerun

import (
	"encoding/json"
	"slices"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// artifactsResult carries a TaskRun's artifacts among its results, so that one read
// of the child yields both. No reference can contain this name.
const artifactsResult = "(artifacts)"

func taskResults(run *crds.TaskRun) []crds.TaskRunResult {
	if run.Status.Artifacts == nil {
		return run.Status.Results
	}
	return append(slices.Clip(run.Status.Results), crds.TaskRunResult{Name: artifactsResult, Value: crds.NewString(artifactJSON(run.Status.Artifacts))})
}

// setArtifacts defines $(tasks.T.inputs.N) and $(tasks.T.outputs.N). Without N they
// are the first artifact. The artifacts of a matrix are merged.
func (d *decision) setArtifacts(t *task) {
	var parts []crds.Artifacts
	for _, r := range t.runs {
		for _, result := range d.Results[r.Name] {
			var part crds.Artifacts
			if result.Name == artifactsResult && json.Unmarshal([]byte(result.Value.StringVal), &part) == nil {
				parts = append(parts, part)
			}
		}
	}
	set := func(prefix string, artifacts []crds.Artifact) {
		for _, artifact := range slices.Backward(artifacts) {
			values := variables.Literal(artifactJSON(artifact.Values))
			d.vars.Strings[prefix], d.vars.Strings[prefix+"."+artifact.Name] = values, values
		}
	}
	all := crds.MergeArtifacts(parts...)
	set("tasks."+t.Name+".inputs", all.Inputs)
	set("tasks."+t.Name+".outputs", all.Outputs)
}

func artifactJSON[T *crds.Artifacts | []crds.ArtifactValue](value T) string {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(err) // strings and booleans only
	}
	return string(raw)
}
