// Package coschedule keeps the pods of a PipelineRun on one node.
//
// Pods that share a PVC form a group with a required affinity to its own label. The
// scheduler places the first pod freely and counts it before it is bound, so pods
// created at once still land together.
//
// A group holds its node only while one of its pods runs; a later pod merely prefers that
// node. The modes that keep a node for a whole run therefore use Tekton's affinity
// assistant, a one-pod StatefulSet.
//
// Package placement builds the affinities and names. This package holds the parts that read a cache or call the API server.
package coschedule
