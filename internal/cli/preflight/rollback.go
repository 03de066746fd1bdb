package preflight

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// RollbackReleases returns the releases that Options.RollbackTo accepts, oldest first.
func RollbackReleases() []string { return []string{"0.6.0", "0.7.0", "0.8.0"} }

// A rollbackRun has the fields of a PipelineRun that decide whether it blocks a rollback.
type rollbackRun struct {
	metav1.ObjectMeta `json:"metadata"`

	Status struct {
		CompletionTime *metav1.Time
		Annotations    map[string]string
		PipelineSpec   struct{ Tasks, Finally []rollbackTask }
	}
}

type rollbackTask struct{ Artifacts *struct{} }

// checkRollback adds a blocker for each unfinished run that the older release would mishandle.
func (c *checker) checkRollback(ctx context.Context) {
	c.report.RollbackTo = c.RollbackTo
	forEachObject(ctx, c, "/apis/"+crds.APIVersion+"/"+crds.ResourcePipelineRuns, "", func(run *rollbackRun) {
		c.report.Checked[crds.KindPipelineRun]++
		if problem := run.problemIn(c.RollbackTo); problem != "" {
			c.report.addFinding(Blocker, crds.KindPipelineRun+" "+run.Namespace+"/"+run.Name, problem,
				"wait for these runs or cancel them, then run this check again")
		}
	})
}

// problemIn describes how the given older release would mishandle the run, or returns "".
func (r *rollbackRun) problemIn(release string) string {
	tasks := slices.Concat(r.Status.PipelineSpec.Tasks, r.Status.PipelineSpec.Finally)
	switch {
	case r.Status.CompletionTime != nil:
		return ""
	case slices.ContainsFunc(tasks, func(t rollbackTask) bool { return t.Artifacts != nil }):
		return release + " would not wait for the tasks that artifact bindings name"
	case r.Status.Annotations[crds.StatusNamedMatrices] != "":
		return release + " expects numbers in the names of a matrix's runs, and can run a combination twice"
	default:
		return ""
	}
}
