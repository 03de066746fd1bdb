// Package schedule orders the concurrent events of a simulation by a seed.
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
//  1. The same seed and labels always give the same draw, independently of other draws. Removing
//     one fault from a plan therefore leaves the others unchanged.
//  2. An [Agenda] runs its functions one at a time on the goroutine that called Run, by due time
//     and then in the order in which they were added.
//  3. Run returns after its context ends and the current function returns. It drops the rest.
package schedule
