package rerunplan

import (
	"encoding/json"
	"fmt"

	"millrace/crds"
	"millrace/internal/formats/runmessage"
)

// Children are the reused children of earlier runs, by pipeline task. A rerun omits them from
// childReferences, because tools fail on a reference to a deleted run.
type Children map[string][]Child

// A Child holds the final status and results of a TaskRun, CustomRun or nested PipelineRun.
type Child struct {
	PipelineRun string               `json:"pipelineRun"`
	Name        string               `json:"name"`
	Reason      string               `json:"reason"`
	Failed      bool                 `json:"failed,omitempty"`    // the child failed, and the pipeline ignored the failure
	Partial     bool                 `json:"partial,omitempty"`   // only some matrix combinations of this child's task are reused
	LostFiles   bool                 `json:"lostFiles,omitempty"` // some of the child's workspace changes were not pushed to the OCI registry
	Matrix      map[string]string    `json:"matrix,omitempty"`
	Results     []crds.TaskRunResult `json:"results,omitempty"`
}

// IsRerun reports whether a run is a rerun that has stored its plan in its status annotations.
func IsRerun(run *crds.PipelineRun) bool { return run.Status.Annotations[crds.StatusOrigin] != "" }

// Stored returns the plan in a rerun's status annotations. Steps holds only the Repeat steps.
func Stored(run *crds.PipelineRun) (p Plan, err error) {
	if !IsRerun(run) {
		return p, nil
	}
	if err := json.Unmarshal([]byte(run.Status.Annotations[crds.StatusReused]), &p.Reused); err != nil {
		return p, fmt.Errorf("status.annotations[%s] was modified: %w", crds.StatusReused, err)
	}
	if raw, ok := run.Status.Annotations[crds.StatusRepeated]; ok {
		if err := json.Unmarshal([]byte(raw), &p.Steps); err != nil {
			return p, fmt.Errorf("status.annotations[%s] was modified: %w", crds.StatusRepeated, err)
		}
	}
	return p, nil
}

// ReuseReason returns a reused task's reason in status.skippedTasks. It names the run that has the
// task's logs. children must not be empty.
func ReuseReason(children []Child) crds.SkippingReason {
	return crds.SkippingReason(runmessage.SkippedForReuse.Format(children[len(children)-1].PipelineRun))
}
