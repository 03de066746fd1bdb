package planner

import (
	"cmp"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/resolution"
)

// reportRepository tells the command "millrace run" where to upload local files. It writes the Pipeline's OCI repository
// for workspaces to the pending run's status. `left` is the time that remains for the upload.
func (p *planner) reportRepository(left time.Duration) Plan {
	if p.Lookup.Pending {
		waiting := *p
		waiting.Arrival = "" // a pending run must not join a concurrency group's queue
		return waiting.awaitResolver(crds.PipelineRunReasonResolvingPipelineRef, "pipeline", p.Lookup)
	}
	if _, f := pipelineSpec(&p.Observation, p.config); f != nil {
		return p.withMetadataPatch(p.failUnstartedRun(f))
	}
	_, inherited := resolution.Inherited(cmp.Or(p.Pipeline, &crds.Pipeline{}), p.Run)
	status := p.pendingStatus()
	status.Annotations = pure.Merged(status.Annotations, map[string]string{crds.StatusDefinitionRepository: inherited[crds.AnnotationWorkspaceRepository]})
	plan := p.withMetadataPatch(p.writeStatus("millrace run waits for the Pipeline's repository", status))
	plan.Requeue = left
	return plan
}
