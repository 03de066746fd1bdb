// Package conformance checks the simulated API server against responses recorded from a real one.
//
//	testdata/*.txt ──▶ Parse ──▶ Server.Run (model or real) ──▶ masked responses ──▶ compare
//
// To record the responses again, run `make dialogue UPDATE=1`. Each test case in a script has a title, a request and a response:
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
// server compact its oldest resourceVersion.
//
// # Guarantees
//
//  1. The status, encoding, warning headers and whole body are compared, except for random values,
//     times and repeats of one bookmark.
//  2. Random values are replaced by placeholders. Equal UIDs get equal placeholders, and resourceVersions keep
//     their order: v3 precedes v4, and v3+ is a list or bookmark between the two.
//  3. A known difference between the two servers is explained after "differs:". The test fails if the
//     difference disappears.
//  4. managedFields are compared only in the scripts whose names start with "apply", and without their order.
package conformance
