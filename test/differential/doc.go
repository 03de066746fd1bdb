// Package differential generates valid Tekton runs from a seed, and shrinks them. Each step prints
// what it sees, so that two controllers can be compared by their outcomes. "make differential"
// runs the inputs, and takes these variables:
//
//   - REFERENCE: the kubeconfig of the other cluster.
//   - SEEDS and FROM: the number of inputs (100) and the first seed (random).
//   - PROFILE=alpha adds nested pipelines, artifacts, CEL and enums, and sets their feature flags on
//     both clusters for the test.
//   - PROFILE=mounts varies the pod instead of the values: volumes, workspaces, users, credentials,
//     sidecars and long names. Each container prints its mounts and files, with owners and modes.
//   - RELEASE=1: the reference has an earlier release. Values may differ, but what succeeds there
//     must succeed.
//   - PRESTART=1 turns prestart on. Without REFERENCE, the reference is the current cluster with
//     prestart off.
//   - CLI=1 starts each input with "millrace run". Without REFERENCE, the reference is the current
//     cluster, where the input's objects are created as kubectl creates them.
//   - REPOSITORY names an OCI repository that needs no login, through which the inputs pass their
//     workspaces. Without REFERENCE, the reference is the current cluster with PVCs.
//   - SHRINK=0 skips shrinking, which runs an input dozens of times.
//
// Every random choice has a path, such as "build/s1/env/A", and depends only on the seed and that
// path. Shrinking turns choices off, so a shrunk input is still valid and the rest of it stays the
// same.
//
// The comparison has no exemptions. Instead, the generator avoids the differences that
// docs/tekton.md lists. A comment with the words "Tekton and Millrace differ" marks each such place.
package differential
