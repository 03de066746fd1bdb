package webhook

import (
	"encoding/json"

	"k8s.io/apimachinery/pkg/api/equality"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

// keepSpec removes the defaults that Tekton's mutating webhook has added to an update of a run. Tekton's validating webhook would take
// them for an edit of the spec. After a change to config-defaults, an unfinished run could then be neither labelled nor cancelled.
// A real edit stays in the request, for Tekton to reject.
func keepSpec(req admissionRequest, d defaulting.Defaults) admissionResult {
	var old, updated struct {
		Spec map[string]json.RawMessage `json:"spec"`
	}
	if json.Unmarshal(req.oldObject, &old) != nil || json.Unmarshal(req.object, &updated) != nil || old.Spec == nil {
		return admissionResult{}
	}
	for _, mutable := range []string{"status", "statusMessage"} {
		delete(old.Spec, mutable)
		if value, ok := updated.Spec[mutable]; ok {
			old.Spec[mutable] = value
		}
	}
	kept, requested := mustMarshal(map[string]any{"spec": old.Spec}), mustMarshal(map[string]any{"spec": updated.Spec})
	switch {
	case req.isFromController(), // it edits nothing else, so this also covers defaults that only Tekton has
		req.kind.Kind == crds.KindTaskRun && equalWithDefaults(kept, requested, d.TaskRun),
		req.kind.Kind == crds.KindPipelineRun && equalWithDefaults(kept, requested, d.PipelineRun):
		return admissionResult{patch: []patchOperation{{Op: "replace", Path: "/spec", Value: old.Spec}}}
	default:
		return admissionResult{}
	}
}

func equalWithDefaults[T any](a, b []byte, setDefaults func(*T)) bool {
	var runs [2]T
	for i, raw := range [][]byte{a, b} {
		if json.Unmarshal(raw, &runs[i]) != nil {
			return false
		}
		setDefaults(&runs[i])
	}
	return equality.Semantic.DeepEqual(runs[0], runs[1])
}
