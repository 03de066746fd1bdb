// Package differential generates valid Tekton runs from a seed, as inputs for a test that compares two
// controllers. Each step prints what it sees, so that differences show in the outcome. An input that
// shows a difference can be shrunk to a minimal one. "make differential" runs the inputs on the
// current cluster and on a reference cluster. It takes these variables:
//
//   - REFERENCE: the kubeconfig of the reference cluster.
//   - SEEDS and FROM: the number of inputs (default 100) and the first seed (default random).
//   - PROFILE=alpha adds nested pipelines, CEL, enums and artifacts in any definition, and sets their feature flags on
//     both clusters for the test. Without it, some inputs turn artifacts on for their own namespace.
//   - PROFILE=mounts varies volumes, workspaces, users, credentials, sidecars and name lengths, instead
//     of params and results. Each container prints its mounts and files, with owners and modes.
//   - PROFILE=fields puts params, an earlier task's results and $(NAME) references into every field that takes them. It
//     includes fields that only Millrace expands, so use it to test an option, and not against Tekton.
//   - RELEASE=1: the reference runs an earlier Millrace release. Values may differ, but a run that
//     succeeds there must also succeed on the current cluster.
//   - PRESTART=1 turns on prestart, which starts a task's pod while earlier tasks run. Without
//     REFERENCE, the reference is the current cluster with prestart off.
//   - ANNOTATE: KEY=VALUE pairs to put on every run, such as millrace.dev/mask-secrets=true. Without
//     REFERENCE, the reference is the current cluster without them.
//   - CLI=1 starts each input with "millrace run". Without REFERENCE, the reference is the current
//     cluster, where the input's objects are created as kubectl creates them.
//   - REPOSITORY: an OCI repository that stores the workspaces, instead of PVCs. It must need no
//     login. If it has no TLS, list its host in the setting workspace-plain-http first.
//     Without REFERENCE, the reference is the current cluster with PVCs. With PRESTART=1, only
//     every fourth input has such a workspace.
//   - SHRINK=0 skips shrinking, which runs an input dozens of times.
//
// Every random choice has a path, such as "build/s1/env/A", and depends only on the seed and that
// path. Shrinking turns choices off, so a shrunk input is still valid and the rest of it stays the
// same.
//
// The comparison does not ignore any known difference. Instead, the generator avoids the differences that
// docs/tekton.md lists. A comment with the words "Tekton and Millrace differ" marks each such place.
package differential
