package planner

import (
	"cmp"
	"time"

	"millrace/crds"
	"millrace/internal/base/pure"
	"millrace/reconcile/resolution"
)

// reportRepository writes to a pending run's status the OCI repository that the Pipeline specifies for workspaces. The command
// "millrace run" uploads local files there. The argument left is how much longer the run waits for that upload.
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
