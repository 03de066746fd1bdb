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
// All I/O goes through functions that the caller provides.
package resolution
