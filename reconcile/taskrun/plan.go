package taskrun

import (
	"time"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
	"millrace/reconcile/variables"
)

// makePlan fills in plan.Derived and calls the planner.
func makePlan(o observation, now time.Time, c Config) plan.Plan {
	o.Derived = plan.Derived{
		PodBlocked:         o.Pod != nil && coschedule.Blocked(o.Pod, status.UnschedulableMessage(o.Pod)),
		CreateErrRetriable: o.CreateErr != nil && call.MayBeLifted(o.CreateErr),
		WebhookUnavailable: call.WebhookAway(o.CreateErr),
		ArrivalAnnotations: concurrency.WithArrival(nil, o.queuePosition),
		JoinGroup: func(run *crds.TaskRun, vars func() variables.Set) (labels, annotations map[string]string, err error) {
			return concurrency.Join(crds.KindTaskRun, run, o.queuePosition, vars, now)
		},
	}
	if !c.managesRun(o.Run) {
		o.OtherManager = managerOf(o.Run)
	}
	p := plan.New(o.Observation, now, c.planConfig(c.workspaceConfig(o.usesTektonPVCNames)))
	applyCoscheduling(p, o.Run, o.previousNode)
	return p
}
