// Package conformance checks the model API server against responses recorded from a real one.
//
//	testdata/*.txt ──▶ Parse ──▶ Server.Run (model or real) ──▶ masked responses ──▶ compare
//
// make dialogue UPDATE=1 records the responses again. An exchange in a script is a title, a
// request and a response:
//
//	## A stale resourceVersion conflicts.
//	PUT taskruns/a
//	{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: a, resourceVersion: "${made.metadata.resourceVersion}"}}
//	→ 409 application/json
//	apiVersion: v1
//	...
//
// A relative path is in the script's namespace. Header lines come between the request and its body.
// After a request, "as made" names the response for later requests, "take 3" closes a watch after
// three events, and "until 404" repeats the request until it gets that status. COMPACT makes the
// server discard its first version.
//
// # Guarantees
//
//  1. The status, encoding, warning headers and whole body are compared, except for random values,
//     times and repeats of one bookmark.
//  2. Random values are replaced by names. Equal names are equal UIDs, and resourceVersions keep
//     their order: v3 precedes v4, and v3+ is a list or bookmark between the two.
//  3. An exchange in which the model differs states why, after "differs:". The test fails if the
//     difference disappears.
//  4. managedFields are never compared, because the model does not keep them.
package conformance
