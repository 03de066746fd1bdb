package main

import "millrace/crds"

// attachCloudEvents sends a CloudEvent when a run changes its state, if a sink is configured.
func (a *app) attachCloudEvents() {
	a.pipelineRuns.AddLeaderHandler(a.CloudEvents.Handler(crds.KindPipelineRun))
	a.taskRuns.AddLeaderHandler(a.CloudEvents.Handler(crds.KindTaskRun))
	a.customRuns.AddLeaderHandler(a.CloudEvents.Handler(crds.KindCustomRun))
}
