package dag

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// skippedResultName names a pseudo-result that lists the results of a TaskRun whose steps were skipped. No variable reference can contain this name.
const skippedResultName = "(skipped)"

// WithSkippedResults adds to results which of a TaskRun's results take their value from a step that was skipped.
func WithSkippedResults(results []crds.TaskRunResult, status *crds.TaskRunStatus) []crds.TaskRunResult {
	if status.TaskSpec == nil {
		return results
	}
	var names []string
	for _, declared := range status.TaskSpec.Results {
		if declared.Value != nil && slices.ContainsFunc(status.Steps, func(step crds.StepState) bool {
			return step.TerminationReason == "Skipped" && strings.HasPrefix(declared.Value.StringVal, "$(steps."+step.Name+".results.")
		}) {
			names = append(names, declared.Name)
		}
	}
	if len(names) == 0 {
		return results
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: skippedResultName, Value: crds.NewArray(names...)})
}

// IsFromSkippedStep reports whether every child of r's task skipped the step that would have written the result. The results must be loaded.
func (d *DAG) IsFromSkippedStep(r reference.Task) bool {
	from := d.Task(r.Task)
	return from != nil && len(from.Runs) > 0 && !slices.ContainsFunc(from.Runs, func(run Run) bool {
		return !slices.ContainsFunc(d.Results[run.Name], func(result crds.TaskRunResult) bool {
			return result.Name == skippedResultName && slices.Contains(result.Value.ArrayVal, r.Result)
		})
	})
}
