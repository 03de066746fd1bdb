// Package mutation inserts bugs into the controller and checks that the simulation detects each.
// This shows that the invariants can fail.
//
//	mutations ──old text, new text──▶ overlay ──go test -c -overlay──▶ one binary
//	   │                                                                  │ PLANTED_FAULT=name
//	   └──plans, invariant──────────▶ compare ◀──violations── a child process runs the plans
//
// The mutations exist only in a build overlay. Each is inactive until an environment variable
// names it, so all of them share one build.
//
// # Guarantees
//
//  1. Each mutation causes a violation of its CaughtBy invariant in at least one of its simulations.
//     testdata/caught.golden lists the mutations.
//  2. With no mutation active, the same simulations violate no invariant.
//  3. A mutation's old text must occur exactly once, so a code change cannot silently disable it.
//
// To add a mutation, add it to [Mutations] and run the tests with -update. An undetected mutation
// is a gap in the invariants or the workloads.
package mutation
