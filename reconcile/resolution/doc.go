// Package resolution turns references into Tasks, Pipelines and StepActions. Every
// definition reaches a run through [Load]:
//
//	embedded in the run ────────────────────────────────────────────┐
//	by name ─────────────────▶ cache or API server ─────────────────┼─▶ defaults
//	pinned by a PipelineRun ─▶ ResolutionRequest ───┐               │      │ if remote
//	cluster ─────────────────▶ cache or API server ─┼─▶ convert, ───┘      ▼
//	git, bundles, http, hub ─▶ Hooks.Fetch ─────────┤   decode strictly  validation
//	external ────────────────▶ ResolutionRequest ───┘                    Hooks.Verify
//	                                                                     Hooks.Admit
//
// The reconciler then validates the definition against the run, and copies the metadata
// that [Inherited] returns.
//
// What it promises:
//
//  1. Cluster is total: any parameters give a key or an error that says which of them
//     is wrong (TestClusterReferences).
//  2. A source names one version of one object, by its UID and the digest of its spec
//     (TestSourceNamesOneVersion).
//  3. The name of a request follows from the run and the question: asking twice is
//     asking once (TestNamesOfRequests).
//  4. Read gives an object of the kind that was asked for, ErrPending, or an error for
//     good, whatever a resolver has answered (TestAnswersOfResolvers); and it does not
//     wait for ever for one that is not there.
//
// All I/O goes through functions that the caller provides.
package resolution
