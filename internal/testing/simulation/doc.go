// Package simulation runs the whole controller against a model API server, model kubelets and
// model users. It runs in virtual time, injects faults, and checks invariants.
//
//	users ───────┐                     ┌──────────────▶ Exchange ─▶ invariants, timeline, hash
//	kubelets ────┼──▶ agenda ──▶ apiserver ◀─ Link ◀─ package main, with client-go's REST client
//	disruptions ─┘                     ▲
//	plan ──seed──▶ fault draws ──▶ the latency and fault of each request
//
// A [Plan] is a seed, a workload and its faults. The faults are random, or in a systematic plan
// placed at one point. [Simulate] runs a plan in a testing/synctest bubble, [Shrink] minimizes a
// failing plan, and [Result.Report] explains it. The tests are in the module's root package:
//
//	make sim SEED=7           one seed, with its timeline
//	make sim SEEDS=500        many seeds, in child processes
//	PLAN='…' make sim         the plan that a failure printed
//	make sim-plans            systematic plans
//	make sim-replay           check that a seed always gives the same hash
//
// # Guarantees
//
//  1. A plan gives the same requests and faults, at the same times, on every run of one program.
//  2. Leaving out a fault with Plan.Only does not change the draws of other faults.
//  3. Random faults last 50 minutes. Each run then has its own duration plus two minutes to
//     complete. For ten minutes after that, the controller must not write.
//  4. A plan's text form is complete, so [ParsePlan] reproduces it.
//  5. The HTML report needs no other file.
//  6. A killed process sends and receives nothing more, although its goroutines exit later.
//
// # Extending the simulation
//
//   - A request or event fault goes in faults.go, a lasting fault in disruption.go, and a pod
//     fault in kubelet/faults.go.
//   - A kind of run goes in run_templates.go, and a workload in [Workloads].
//   - An actor starts no goroutine. It schedules its work on World.Agenda and writes through
//     Server.Actor, as the garbage collector in world.go does.
//   - An invariant goes in [Invariants]. invariant_test.go requires a violation that it detects.
//   - A controller bug that an invariant must detect goes in package mutation.
//   - A newly used resource goes in apiserver/resources.go. Every plan fails until it does.
//
// New code must draw its delays from the seed, under labels that no other draw uses, and must not
// depend on map order. The Go scheduler decides between two things that are due at one instant.
//
// # Limits
//
// Tests with real processes cover SIGSTOP, the OOM killer, clock jumps and a blocked stderr.
package simulation
