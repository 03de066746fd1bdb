// Package operate runs the commands in README.md and docs against a temporary cluster.
//
//	make e2e-install    install, run, upgrade, shard and uninstall as documented
//	make e2e-kill       kill leaders under load and measure the failover
//
// The tests do not rely on run status alone. Each step appends a line to a file on the node, and
// the audit log shows which replica created each pod and TaskRun. Together they show that each run
// executed once, under the replica that owned it.
package operate
