package rerun

import (
	"encoding/json"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A rerun stores what it took from its source in these status annotations.
const (
	AnnotationOrigin   = "millrace.dev/origin"          // NAME/UID of the first run in a series of reruns
	AnnotationReused   = "millrace.dev/reused"          // Plan.Reused as JSON
	AnnotationRepeated = "millrace.dev/repeated"        // Plan.Repeats as JSON, if there are any
	AnnotationPipeline = "millrace.dev/source-pipeline" // a SourcePipeline, until the run starts
)

// AnnotationClaimOf plus a workspace name is a status annotation. It names the PVC of
// a volumeClaimTemplate if Tekton or another run created that PVC.
const AnnotationClaimOf = "millrace.dev/pvc."

// Children are the reused children of earlier runs, by pipeline task. A rerun omits them from
// childReferences, because tools fail on a reference to a deleted run.
type Children map[string][]Child

// A Child is the outcome of a TaskRun, CustomRun or nested PipelineRun.
type Child struct {
	PipelineRun string               `json:"pipelineRun"`
	Name        string               `json:"name"`
	Reason      string               `json:"reason"`
	Failed      bool                 `json:"failed,omitempty"`  // the pipeline ignored the failure
	Partial     bool                 `json:"partial,omitempty"` // other combinations of its task are not reused
	Matrix      map[string]string    `json:"matrix,omitempty"`
	Results     []crds.TaskRunResult `json:"results,omitempty"`
}

// IsRerun reports whether a run has stored what it takes from a source.
func IsRerun(run *crds.PipelineRun) bool { return run.Status.Annotations[AnnotationOrigin] != "" }

// Origin returns the first run in a series of reruns, which may be the run itself.
func Origin(run *crds.PipelineRun) (string, types.UID) {
	if name, uid, ok := strings.Cut(run.Status.Annotations[AnnotationOrigin], "/"); ok {
		return name, types.UID(uid)
	}
	return run.Name, run.UID
}

// Stored returns the plan that a rerun has stored. Its steps are only the repeats.
func Stored(run *crds.PipelineRun) (p Plan, err error) {
	if !IsRerun(run) {
		return p, nil
	}
	if err := json.Unmarshal([]byte(run.Status.Annotations[AnnotationReused]), &p.Reused); err != nil {
		return p, fmt.Errorf("status.annotations[%s] was modified: %w", AnnotationReused, err)
	}
	if raw, ok := run.Status.Annotations[AnnotationRepeated]; ok {
		if err := json.Unmarshal([]byte(raw), &p.Steps); err != nil {
			return p, fmt.Errorf("status.annotations[%s] was modified: %w", AnnotationRepeated, err)
		}
	}
	return p, nil
}
