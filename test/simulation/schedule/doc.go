// Package schedule puts the concurrent events of a simulation in a reproducible order, derived from a random seed.
//
//	kubelets, users, disruptions ──▶ Agenda ──▶ one goroutine, in time order
//	server ──▶ Seed.Between(labels…) ──▶ the delay of this request or event
//
// In a testing/synctest bubble, the Go scheduler picks an arbitrary order for timers that expire
// at the same instant. So every request, event and action waits for a delay that is drawn from the
// seed and from labels that identify it.
//
// # Guarantees
//
//  1. The same seed and labels always give the same random value, regardless of other calls. Removing
//     one fault from a plan therefore leaves the others unchanged.
//  2. An [Agenda] runs its functions one at a time on the goroutine that called Run, by due time
//     and then in the order in which they were added.
//  3. Run returns after its context ends and the current function returns. Pending functions never run.
package schedule
