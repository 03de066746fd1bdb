// Package controllers compares whole controllers. Its test has each of several small controllers twice, on package informer and
// on controller-runtime, and runs both against one real API server. It compares the final objects, and when the reconciles happen.
// It does the same with examples/foo and its copy in the folder foo, as processes with leader election, probes and metrics.
//
// Run it with `make e2e WHAT=controllers`. docs/learn/client-go.md lists the differences that it expects.
package controllers
