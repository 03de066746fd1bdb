// Package pipelinerun executes PipelineRuns. It creates a child run for each pipeline task
// when the task's dependencies are done, and reports their progress in the run's status.
//
//	caches ──▶ observe ──▶ plan (pure) ──▶ act ──▶ API server
//	                        ▲               │
//	                        └─── lookups ───┘
//
// Start with [Reconciler.Reconcile]. Package features lists the optional features.
// Planning is in the packages below this one, none of which can import a client:
//
//	planner    an observation ──▶ a Plan
//	check      validation before the start
//	dag        task states, when expressions, skips, parallelism limits, what can start
//	children   a pipeline task ──▶ a TaskRun, CustomRun or nested PipelineRun
//	runstatus  conditions, messages and pipeline results
//	scope      a run's params and their substitution
//	matrix, expand, runinfo and failure hold helpers for the packages above
//
// # Guarantees
//
//  1. A task, or a matrix combination, gets one child. Its name is deterministic, and an
//     existing object is adopted only if the run's UID controls it. Before it creates a
//     child, the reconciler names the child as submitted in the run's status.
//  2. status.pipelineSpec is stored, with params substituted, before the first child is
//     created, so later edits of the Pipeline have no effect. Results are never expanded.
//  3. A task starts only after its dependencies. The run ends as a simple interpreter of the
//     graph would, whatever calls are lost or rejected and however often the process restarts.
//  4. A deleted child is not recreated, even if no process has seen it. Its task fails, and
//     the message names the child. So does a submitted child whose history is lost.
//  5. A completed run is not written or decoded again. A run that ends early first lists its
//     children from the API server. A child that appears after the end is cancelled.
//  6. Children are read as facets, and decoded only for their results. Only a child's
//     completion or deletion enqueues its parent.
//  7. A run of one task costs five writes and no read. Each further child costs one create
//     and at most three status writes.
//  8. A mistake that the author can fix fails the run, with a message that names it. A quota
//     or an unavailable webhook is retried, with the cause in the condition.
//  9. A nested pipeline is a PipelineRun that ends with its parent. A cycle fails the run.
//  10. Prestart never changes what a run creates or reports. An upcoming TaskRun equals the
//     real one, apart from the values that running tasks have yet to produce.
//  11. A matrix with unstarted combinations never succeeds and has no results, whether a limit,
//     a quota or a crash held them back. A matrix with a missing child has no results either.
//
// Reasons, messages, labels and names are Tekton's, because scripts, dashboards and tkn
// depend on them. The status may skip states that a child passes between two reconciles.
// The package starts no goroutines, and Reconcile blocks only on the API server.
//
// The transcripts in testdata specify the reconciler.
package pipelinerun
