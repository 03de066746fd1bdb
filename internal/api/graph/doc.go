// Package graph builds the dependency graph of a pipeline, for validation and scheduling.
//
// A task depends on its runAfter tasks and on the tasks whose results, matrix or artifacts
// it refers to. Status references add no dependency. Finally tasks have no dependencies and
// are not in Graph.Order, which also omits the tasks that a cycle blocks.
//
// [Draw] is deterministic and runs in linear time. A [Graph] is immutable, so it is safe
// for concurrent use.
package graph
