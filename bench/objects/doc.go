// Package objects generates any number of realistic pods, TaskRuns and PipelineRuns from objects
// recorded on a cluster (see testdata/README.md).
//
//	recorded objects ──▶ templates ──▶ new names, UIDs, times, digests, params ──▶ JSON, protobuf
//
// How well a cache compresses depends on what repeats between objects. So the generator replaces
// only the values that differ between two real runs, with values of the same length and form.
//
// # Guarantees
//
//  1. The same seed and index always generate the same object, and no two objects share a key or UID.
//  2. An object decodes to the same value from JSON and from protobuf.
//  3. A generated object's size is within a few percent of the recorded object's.
//  4. A pod's owner reference and labels match its run.
//  5. The names of a PipelineRun's children start with the PipelineRun's name.
//  6. Each input YAML file was run twice, and each [Half] holds one of the runs. [Maker.EveryOther] splits
//     a half by file, so that compression can be measured on Tasks that the dictionary was not trained on.
//
// A Maker is not safe for concurrent use. A Run is.
package objects
