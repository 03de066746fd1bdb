// Package e2efaults injects faults between the real controller and a real cluster, and checks that
// the controller recovers.
//
//	devcluster ◀──TLS── faultproxy ◀──TLS, HTTP/2── .build/bin/millrace
//	     ▲                  ▲  plan, exchanges          ▲ kill, stop, restart
//	     └──────────────────┴──────── scenario ─────────┘
//
// Each scenario has its own namespace, copy of the shipped RBAC rules, proxy and controller, which
// selects its runs by spec.managedBy. Scenarios run in parallel unless they break the cluster itself.
//
//	make e2e-faults                        all scenarios, in a temporary cluster
//	make e2e-faults SCENARIO=node-lost     the scenarios that match a pattern
//	make e2e-faults LIST=1                 their names and fault numbers
//	make e2e-faults PLAN='seed=1 workload="one step" crash=3:unanswered'
//
// PLAN takes a simulation plan (see [millrace/test/simulation.ParsePlan]) and expects
// the same outcome; testdata/words.sh interprets its steps. Workloads with several namespaces,
// several replicas or pod faults run only in the simulation.
//
// The controller is a local process, so a test can signal it, and it is restarted as a kubelet
// would restart it. checks_test.go ends every scenario with these checks: a new run succeeds; all runs have
// their expected outcomes and pods (invariants I1, I2, I3); no completed run is written to (I5); writes have
// preconditions and come from the Lease holder (I8); and no controller exited unexpectedly. timeline.txt, beside the
// controller's log, lists the requests.
//
// # Limits
//
// There is no full-disk test, because the controller writes no files. Clock jumps use a second
// build with a fake clock (testdata/clock). Only the simulation skews node and API server clocks.
package e2efaults
