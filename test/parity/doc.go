// Package parity runs YAML files on the cluster that KUBECONFIG names, and compares their outcomes with two
// kinds of recording:
//
//   - A folder's expected.json has the values that Tekton produced. In the folder "released", it has the values
//     that Millrace 0.2.0 produced. Only the keys in expected.json are compared. The file differences.json overrides Tekton's values
//     where docs/tekton.md lists a difference between Millrace and Tekton.
//   - testdata/outcomes-COMMIT.txt has each input's outcome on the latest release. Runs and finally tasks that
//     succeeded on that release must still succeed, and steps that were skipped after a failure must still
//     be skipped. testdata/wrong-outcomes.txt exempts the recorded outcomes that were bugs.
//
// If a file contains "# lax:", its objects are created without strict field validation, which is how client libraries create them.
// The files in the folder "alpha", and those that contain "# alpha:", run with alpha features enabled. See differential.Profile.FeatureFlags
// for the flags.
//
// [Replay] makes the same comparisons without a cluster, for the inputs whose steps are recorded in steps.json.
//
// The package also implements "make acceptance", which checks files and admission cases that state their own expected
// outcome. README.md describes their formats.
package parity
