// Scale measures Millrace on a real API server, with many runs whose pods complete at once.
//
//	scale ──create runs──▶ kube-apiserver ◀──list, watch, write── millrace
//	  │                       ▲       ▲                              │
//	  │                 kube-scheduler└── kwok nodes                 │
//	  ├──/metrics: runs, requests, queues ◀──────────────────────────┤
//	  └──/proc/PID: CPU time, memory      ◀──────────────────────────┘
//
// A kwok node reports each pod as running and then as succeeded, with the termination messages that
// the entrypoint would write. The controller, API server and scheduler do all their usual work, and
// no container runs.
//
// Scale runs in the network namespace of a devcluster's node, so that the API server can reach the
// webhook. Each scenario in scenarios.go has its own Millrace process, configured as in the
// manifests. Completed runs are copies of a run from a real node (testdata).
//
// A scenario is measured only if all its runs succeed. To add one, add it to
// scenarios.go, and any new rows and targets to table.go. A test checks that the table in
// bench/README.md matches results.json.
package main
