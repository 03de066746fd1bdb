// Package conversion converts Tasks, TaskRuns, Pipelines and PipelineRuns between v1beta1
// and v1, the storage version. It works on JSON trees, so unknown fields pass through.
//
// Guarantees:
//
//  1. Conversion is pure. The input is not modified, and the result shares no memory with it.
//  2. A round trip in either direction is lossless. Annotations preserve the fields that
//     the other version lacks.
//  3. An edit made in the other version wins: a field is restored only if the fields that
//     replaced it are unchanged. A renamed step does not get another step's ports.
//  4. Every storable object converts, unless its annotations would grow too large. One
//     failure would fail a whole list, so nested type errors are left to validation.
//  5. Fields preserved for one kind are ignored on another, such as a Task's on a TaskRun.
//  6. A [Memo] gives the same result as [Convert], whatever it has converted before.
//
// The rules match Tekton's, except that a bundle reference survives a round trip.
package conversion
