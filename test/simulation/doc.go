// Package simulation runs the whole controller against a simulated API server, kubelets and
// users. It runs in virtual time, injects faults, and checks invariants.
//
//	users ───────┐                     ┌──────────────▶ Exchange ─▶ invariants, timeline, hash
//	kubelets ────┼──▶ agenda ──▶ apiserver ◀─ Link ◀─ package main, with client-go's REST client
//	disruptions ─┘                     ▲
//	plan ──seed──▶ fault draws ──▶ the latency and fault of each request
//
// A [Plan] specifies one simulation: a random seed, a workload of user actions, and the faults to
// inject. A plan has either random faults or one fault at a fixed point (a "systematic" plan).
// [Simulate] runs a plan in a testing/synctest bubble, [Shrink] minimizes a failing plan, and
// [Result.Report] explains the failure. The tests are in the module's root package:
//
//	make sim SEED=7           one seed, with its timeline
//	make sim SEEDS=500        many seeds, in child processes
//	PLAN='…' make sim         replay the plan that a failed test printed
//	make sim-plans            systematic plans
//	make sim-replay           check that a seed always gives the same timeline
//
// # Guarantees
//
//  1. With the same controller code, a plan produces the same requests and faults at the same times, unless the
//     controller's own goroutines compete at one instant, for a worker or a shared lookup.
//  2. Excluding a fault with Plan.Only does not change the random numbers that decide other faults.
//  3. Random faults are injected for 50 minutes. Each run must then complete within its expected
//     duration plus two minutes. For ten minutes after that, the controller must not write.
//  4. [ParsePlan] restores every field of a plan from the output of [Plan.String].
//  5. The HTML report needs no other file.
//  6. A killed process sends and receives nothing more, although its goroutines exit later.
//
// # Extending the simulation
//
//   - Add faults that affect one request or watch event to faults.go, faults that last for a
//     period to disruption.go, and pod faults to kubelet/faults.go.
//   - Describe a run with the builders in manifest.go, and what users do with it with the actions in user.go.
//     Add templates of runs to template_*.go, and workloads to workload_*.go.
//   - Steps touch files only in a workload that asks for the model in storage.go.
//   - A simulated API client must not start goroutines. Schedule its work on World.Agenda and
//     write through Server.Actor, as the garbage collector in world.go does.
//   - Add invariants to [Invariants], each with a script in invariant_test.go that violates it. An invariant
//     registers callbacks with the methods in monitor.go, and reads the [Run] and [Pod] records in [Facts].
//   - To prove that an invariant detects a controller bug, add the bug to package mutation.
//   - When the controller uses a new resource, add the resource to apiserver/resources.go.
//     Otherwise every simulation fails.
//
// To keep simulations deterministic, derive each delay from the seed and a unique label, and do not
// depend on map order. Avoid scheduling two actions for the same instant, because their order is random.
//
// # Limits
//
// SIGSTOP, the OOM killer, clock jumps and a blocked stderr are not simulated. Tests with real processes cover them.
package simulation
