// Package e2efaults checks that the controller recovers from the faults that the simulation cannot inject: those of
// real connections, certificates, processes, clocks, admission plugins and etcd.
//
//	devcluster ◀──TLS── faultproxy ◀──TLS, HTTP/2── .build/bin/millrace
//	     ▲                  ▲  refuse, reset, silence   ▲ signal, restart
//	     └──────────────────┴──────── scenario ─────────┘
//
// scenarios_test.go lists the scenarios, each with the reason why it needs a real cluster. Add any other fault to
// test/simulation, which runs in virtual time and checks more invariants.
//
//	make e2e WHAT=faults                  all scenarios, in a temporary cluster
//	make e2e WHAT=faults SCENARIO=token   the scenarios that match a pattern
//	make e2e WHAT=faults LIST=1           their names and reasons
//
// Each scenario has its own namespace, copy of the shipped RBAC rules, proxy and controller, which selects its runs by
// spec.managedBy. The controller is a local process, so a test can signal it, and it is restarted as a kubelet would
// restart it.
//
// Every scenario ends with the checks in checks_test.go: a new run succeeds; all runs have completed with the expected
// number of pods (invariants I1, I2, I3); no completed run is written to (I5); writes come from the Lease holder (I8);
// and no controller exited unexpectedly. The controller's log and timeline.txt, which lists its requests, are saved in
// .build/e2e-faults.
//
// # Limits
//
// There is no full-disk test, because the controller writes no files. Clock jumps use a second
// build with a fake clock (testdata/clock). Only the simulation skews node and API server clocks.
package e2efaults
