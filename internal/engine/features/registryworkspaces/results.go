package registryworkspaces

import (
	"encoding/json"
	"slices"

	"millrace/crds"
	"millrace/internal/engine/lostfiles"
)

// A PipelineRun keeps a child's outputs and Record as two extra results, so that one read of the child yields everything.
// No variable can refer to these names.
const (
	outputsResult = "(workspaces)"
	recordResult  = "(workspace problems)"
)

// withOutputs returns a child run's results plus one internal result, which holds the workspace digests from statusAnnotations.
func withOutputs(results []crds.TaskRunResult, annotations, statusAnnotations map[string]string) []crds.TaskRunResult {
	if annotations[crds.AnnotationWorkspaceInputs] == "" {
		return results
	}
	outputs, ok := statusAnnotations[crds.StatusWorkspaceOutputs]
	if assigned, err := crds.RegistryWorkspacesOf(annotations, nil); err == nil && len(assigned.Workspaces) == 0 {
		outputs, ok = "{}", true
	}
	if !ok {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: outputsResult, Value: crds.NewString(outputs)})
}

// outputsIn returns the digests that withOutputs added.
func outputsIn(results []crds.TaskRunResult) (_ crds.WorkspaceDigests, found bool) {
	text, found := findResult(results, outputsResult)
	if !found {
		return nil, false
	}
	return crds.ParseWorkspaceDigests(text), true
}

// withRecord returns a child run's results plus one internal result, which holds record as JSON. An empty record is
// added only for a failed child, to show that the child lost no files.
func withRecord(results []crds.TaskRunResult, record lostfiles.Record, failed bool) []crds.TaskRunResult {
	raw, err := json.Marshal(record)
	if err != nil {
		panic(err) // encoding strings as JSON cannot fail
	}
	if string(raw) == "{}" && !failed {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: recordResult, Value: crds.NewString(string(raw))})
}

// recordIn returns the record that withRecord added.
func recordIn(results []crds.TaskRunResult) (record lostfiles.Record, found bool) {
	text, found := findResult(results, recordResult)
	found = found && json.Unmarshal([]byte(text), &record) == nil
	return record, found
}

func findResult(results []crds.TaskRunResult, name string) (value string, found bool) {
	if i := slices.IndexFunc(results, func(result crds.TaskRunResult) bool { return result.Name == name }); i >= 0 {
		return results[i].Value.StringVal, true
	}
	return "", false
}
