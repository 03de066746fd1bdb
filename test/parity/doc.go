// Package parity runs YAML files on the cluster of KUBECONFIG and compares their outcomes with two
// kinds of recording:
//
//   - A folder's expected.json has the values that Tekton produced, or in the folder "released",
//     that 0.2.0 produced. Only recorded keys are compared. differences.json has the values
//     that replace Tekton's because of a difference listed in docs/tekton.md.
//   - releases/COMMIT.txt says what a release did with each input in this repository. A run or a
//     finally task that succeeded there must succeed, and a step that was skipped after a failure
//     must not run after that failure, unless releases/wrong.txt says why the release was wrong.
//
// A file that contains "# lax:" is created without strict field validation, as client libraries do.
// The files in the folder "alpha" run with the feature flags of the generator's alpha profile.
package parity
