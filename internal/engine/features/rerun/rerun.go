// Package rerun lets a PipelineRun reuse the successful tasks of an earlier one. A rerun names that run, and a run with a
// reuse key finds it. The rules for which tasks can be reused are in package rerunplan, because the CLI applies them too.
package rerun

import (
	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/taskrun"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
)

// Reruns attaches crds.AnnotationRerunOf to the PipelineRun reconciler. It also has the hooks that apply the reused children of Keys.
func Reruns() pipelinerun.Feature {
	return pipelinerun.Feature{
		Plan:  planner.Feature{Override: copySource, Prepare: prepareStatus, Start: restartIfEdited, Revise: withSigningDisabled},
		Tasks: dag.Feature{Load: loadRerun, Supply: supplyChildren}, Report: report, LoadPipeline: observeRerun,
	}
}

// Keys attaches crds.AnnotationReuseKey to the PipelineRun reconciler. filesAreGone reports whether the files that
// these results of a run's children refer to are known to be missing.
func Keys(filesAreGone FilesAreGone) pipelinerun.Feature {
	start := func(p *planner.Planner, s *scope.Scope, written *crds.PipelineSpec) (planner.Plan, bool) {
		return prepareReuse(p, query{
			Key: s.Vars.Text(s.Run.Annotations[crds.AnnotationReuseKey]), Reusable: crds.ReusableTasks(s.Run.Annotations),
			Run: s.Run, Pipeline: written, filesAreGone: filesAreGone,
		})
	}
	return pipelinerun.Feature{Plan: planner.Feature{Prepare: storeAnswer, Start: start}}
}

// TaskRuns attaches the feature to the TaskRun reconciler, which records the evidence for rerunplan.Verify.
func TaskRuns() taskrun.Feature {
	return taskrun.Feature{
		Plan: taskplanner.Feature{Start: recordReads, Revise: readBeforePod, End: recordWrites}, Pod: pod.Feature{Add: askForWrites},
		ObservePodInputs: expectReads, BeforePodStarts: markForeignClaims,
	}
}
