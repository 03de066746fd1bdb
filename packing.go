package main

import "millrace/wire"

// attachPacking selects the cached objects that stay uncompressed: those of running runs, which the
// reconcilers will read again. Each informer's packer compresses the other objects once they are idle.
func (a *app) attachPacking() {
	a.pipelineRuns.KeepUncompressed = a.runOrOwnerActive
	a.taskRuns.KeepUncompressed = a.runOrOwnerActive
	a.customRuns.KeepUncompressed = a.activePipelineRuns.OwnerRunning
	a.pods.KeepUncompressed = a.activeTaskRuns.OwnerRunning
}

// runOrOwnerActive reports whether a run, or the PipelineRun that owns it, is running.
func (a *app) runOrOwnerActive(run *wire.Object) bool {
	return a.activePipelineRuns.Running(run) || a.activePipelineRuns.OwnerRunning(run)
}
