package rerun

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// A rerun stores what it took from its source in these status annotations.
const (
	AnnotationOrigin   = "millrace.dev/origin"          // NAME/UID of the first run in a series of reruns
	AnnotationReused   = "millrace.dev/reused"          // Plan.Reused, encoded as JSON
	AnnotationRepeated = "millrace.dev/repeated"        // Plan.Repeats as JSON, if there are any
	AnnotationPipeline = "millrace.dev/source-pipeline" // a SourcePipeline as JSON; removed when the rerun starts
)

// AnnotationClaimOf plus a workspace name is the key of a status annotation. Its value is the PVC
// of the workspace's volumeClaimTemplate, if Tekton or another run created that PVC.
const AnnotationClaimOf = "millrace.dev/pvc."

// AnnotationCombinations plus a task name is the key of a status annotation. Its value is the number
// of combinations of a matrix, including those that never started. It is set if the matrix has a
// parallelism limit, or if the run stopped while the matrix was being created.
const AnnotationCombinations = "millrace.dev/combinations."

// Combinations returns the value of a task's AnnotationCombinations, or 0 if it has none.
func Combinations(run *crds.PipelineRun, task string) int {
	value, ok := run.Status.Annotations[AnnotationCombinations+task]
	if !ok {
		return 0
	}
	n, _ := strconv.ParseUint(value, 10, 31) // 0 if another client has replaced it with text
	return int(n)
}

// Children are the reused children of earlier runs, by pipeline task. A rerun omits them from
// childReferences, because tools fail on a reference to a deleted run.
type Children map[string][]Child

// A Child holds the final status and results of a TaskRun, CustomRun or nested PipelineRun.
type Child struct {
	PipelineRun string               `json:"pipelineRun"`
	Name        string               `json:"name"`
	Reason      string               `json:"reason"`
	Failed      bool                 `json:"failed,omitempty"`  // the child failed, and the pipeline ignored the failure
	Partial     bool                 `json:"partial,omitempty"` // only some matrix combinations of this child's task are reused
	Matrix      map[string]string    `json:"matrix,omitempty"`
	Results     []crds.TaskRunResult `json:"results,omitempty"`
}

// IsRerun reports whether a run is a rerun that has stored its plan in its status annotations.
func IsRerun(run *crds.PipelineRun) bool { return run.Status.Annotations[AnnotationOrigin] != "" }

// Origin returns the first run in a series of reruns, which may be the run itself.
func Origin(run *crds.PipelineRun) (string, types.UID) {
	if name, uid, ok := strings.Cut(run.Status.Annotations[AnnotationOrigin], "/"); ok {
		return name, types.UID(uid)
	}
	return run.Name, run.UID
}

// Stored returns the plan in a rerun's status annotations. Steps holds only the Repeat steps.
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

const reuseReasonPrefix = "Reused from PipelineRun "

// ReuseReason returns a reused task's reason in status.skippedTasks. It names the run that has the
// task's logs. children must not be empty.
func ReuseReason(children []Child) crds.SkippingReason {
	return crds.SkippingReason(reuseReasonPrefix + children[len(children)-1].PipelineRun)
}
