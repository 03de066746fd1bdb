// Package predicate filters out cache changes that do not need a reconcile, such as a
// reconciler's own status updates.
//
//	indexer ──Change──▶ predicate ──pass──▶ handler ──key──▶ workqueue
//
// # Guarantees
//
//  1. A nil Old or New causes no panic. An update that cannot be evaluated passes,
//     because an extra reconcile is cheap and a missed one stalls a run.
//  2. Old is the last state that handlers saw, so merged events are evaluated together.
//  3. A new UID passes GenerationChanged even if both generations are 1.
//  4. Predicates do not decode. Only Dependent allocates, and only when the members of a
//     JSON object differ in name or order between the two versions.
//  5. And and Or evaluate from left to right and short-circuit.
//  6. Changes pass as follows. "status 0" is a status update with generation 0.
//
// The last six columns are updates. An asterisk means yes if the generation is 0:
//
//	                   created  deleted  generic  resync  status  status 0  spec  label  deletionTimestamp
//	GenerationChanged  yes      yes      yes      yes     no      no        yes   no     yes
//	LabelChanged       yes      yes      yes      yes     no      no        no    yes    yes
//	NoGeneration       yes      yes      yes      no*     no      yes       no    no     no*
//	Dependent          no       yes      no       no      no      no        yes   yes    yes
//
// Use GenerationChanged for the reconciled resource, and Dependent for objects that the
// reconciler creates. Unlike controller-runtime's GenerationChangedPredicate,
// GenerationChanged passes resyncs and a newly set deletionTimestamp.
//
// Use no predicate for a TaskRun's Pod, which reports progress only in its status.
// Dependent drops status updates. So does NoGeneration, as Pods have a generation (KEP-5067).
//
// # Concurrency
//
// Predicates are stateless and can be shared. They run in the goroutine of Indexer.Run,
// so they must not block.
package predicate
