// Package parity runs YAML files on the cluster of KUBECONFIG and compares their outcomes with two
// kinds of recording:
//
//   - A folder's expected.json has the values that Tekton produced, or in the folder "released",
//     that 0.2.0 produced. Only recorded keys are compared. differences.json has the values
//     that replace Tekton's because of a difference listed in docs/tekton.md.
//   - releases/COMMIT.txt has each input's outcome on an earlier release. Runs and finally tasks that
//     succeeded on that release must still succeed, and steps that were skipped after a failure must still
//     be skipped. releases/wrong.txt exempts the recorded outcomes that were bugs.
//
// A file that contains "# lax:" is created without strict field validation, as client libraries do.
// The files in the folder "alpha" run with the feature flags of the generator's alpha profile.
//
// The package also holds make acceptance, which checks files and admission cases that state their own expected
// outcome. README.md describes their formats.
package parity
