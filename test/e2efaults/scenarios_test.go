//go:build e2e

package e2efaults

import (
	"syscall"
	"time"
)

// A scenario injects a fault. The controller must then pass checkRecovery.
// The fault catalogue in test/simulation/README.md must list the scenario's name.
type scenario struct {
	name string
	run  func(*testEnv)
	// whyReal explains why this scenario needs a real cluster instead of the simulated one in test/simulation.
	whyReal string
}

// exclusiveScenarios disrupt the whole cluster, so they run one at a time.
var exclusiveScenarios = []scenario{
	{"api-server-restarts", restarts("kube-apiserver", syscall.SIGTERM), "a real server drains its HTTP/2 connections and refills its watch cache"},
	{"api-server-is-killed", restarts("kube-apiserver", syscall.SIGKILL), "a real server serves errors while it starts"},
	{"etcd-is-killed", restarts("etcd", syscall.SIGKILL), "the model has no etcd connection to lose"},
	{"api-server-and-etcd-down-for-60-s", controlPlaneDown, "the real HTTP client adds its own retries during an outage"},
	{"api-server-suspended-for-25-s", apiServerSuspended(25 * time.Second), "a real server then answers the requests that the client gave up on"},
	{"api-server-suspended-for-90-s", apiServerSuspended(90 * time.Second), "the real HTTP/2 client also gives up on its connection"},
	{"api-server-suspended-for-10-min", apiServerSuspended(10 * time.Minute), "real watches reach their longest backoff"},
	{"etcd-compacted-while-the-watches-are-cut", compacted, "a real etcd and watch cache decide when a version has expired"},
	{"backup-restored-with-its-versions-raised", restored, "the simulation restores no backup that would roll back a run"},
	{"crd-deleted-and-applied-again", crdDeleted, "a real server deletes the runs, ends the watches and updates discovery in stages"},
}

// parallelScenarios disrupt only their own namespace and controller.
var parallelScenarios = []scenario{
	{"api-servers-authority-is-rotated", caRotated, "the simulation has no TLS, and no CA file to reload"},
	{"api-servers-certificate-has-expired", certificateExpired, "the simulation has no TLS"},

	{"connection-refused-for-60-s", refused, "the kernel returns the error, also to a process that is starting"},
	{"half-open-connection-found-by-pings", halfOpenHTTP2, "the simulation has no HTTP/2 pings"},
	{"half-open-connection-of-http-1", halfOpenHTTP1, "the simulation has no pool of idle connections"},
	{"black-hole-for-60-s", blackHole, "the simulation has no TLS handshakes to time out"},
	{"every-connection-reset-ten-times", resets, "one reset ends all the requests of an HTTP/2 connection"},
	{"answer-lost-create-pod", createResponseLost, "the real HTTP/2 client decides whether to resend a write, and which error to return"},

	{"sigterm-at-write", sigtermAtWrite, "a simulated process has no signal handler or exit code"},
	{"leader-stopped-for-60-s-beside-a-second-replica", leaderSuspended, "the simulation cannot suspend all goroutines of a process"},
	{"only-replica-starved-of-cpu", starved, "the simulation cannot suspend all goroutines of a process"},
	{"lease-deleted", leaseDeleted, "no simulated fault deletes a Lease"},
	{"nobody-reads-standard-error-any-more", stderrBroken, "a simulated process gets no SIGPIPE"},
	{"standard-error-is-closed", stderrClosed, "a simulated process has no file descriptors"},
	{"clients-of-metrics-that-do-not-read", metricsUnread, "the simulation has no socket buffers to fill"},

	{"clock-jumps-an-hour-ahead-in-mid-run", clockJumps(hourAhead), "virtual time has no wall clock apart from the monotonic one"},
	{"clock-jumps-an-hour-back-in-mid-run", clockJumps(hourBack), "virtual time cannot go back"},
	{"clock-jumps-to-and-fro-beside-a-second-replica", clockJumpsWithStandby, "simulated replicas share one clock"},

	{"rbac-patch-taskruns-status-taken-and-given-back", withoutPermission("taskruns/status", "patch"), "the real authorizer checks subresources"},
	{"rbac-watch-taskruns-taken-and-given-back", withoutPermission("taskruns", "list", "watch"), "the real authorizer rejects a JSON watch"},
	{"rbac-watch-pods-taken-and-given-back", withoutPermission("pods", "list", "watch"), "the real authorizer rejects a protobuf watch"},
	{"rbac-create-pods-taken-and-given-back", withoutCreatingPods, "the controller recognizes the real authorizer's message"},
	{"rbac-delete-pods-taken-and-given-back", withoutDeletingPods, "the real authorizer keeps a cancelled run's pod alive"},
	{"token-rotated", tokenRotated, "the simulation has no token file to reload"},
	{"token-revoked-and-replaced-later", tokenRevoked, "the model authenticates no tokens"},

	{"another-webhook-refuses-pods", webhookRejectsPods, "the controller recognizes a real server's message for a denial"},
	{"another-webhook-refuses-statuses", webhookRejectsStatuses, "the model calls no webhooks, and imitates denials only for pods"},
	{"another-webhook-refuses-the-taskruns-of-a-pipeline", webhookRejectsChildren, "the model calls no webhooks, and imitates denials only for pods"},
	{"another-webhook-is-away", webhookUnavailable, "the controller recognizes a real server's message for a failed call"},
	{"another-webhook-does-not-answer", webhookTimesOut, "a real server enforces the webhook's timeout"},
	{"another-webhooks-certificate-has-expired", webhookCertificateExpired, "a real server verifies the webhook's certificate"},
	{"another-webhooks-ca-bundle-is-stale", webhookCAUnknown, "a real server verifies the webhook's CA"},

	{"limit-range-refuses-and-is-removed", limitRange, "the model has no LimitRanger admission plugin"},
	{"namespace-terminating", namespaceTerminating, "the model has no namespace controller to delete the run and its pod"},
	{"run-deleted-between-its-writes", runsDeletedWhileStarting, "the real garbage collector must find a pod whose owner is already gone"},
	{"step-out-of-memory", outOfMemory, "the kernel chooses whether to kill the step or the entrypoint"},
	{"a-run-of-a-megabyte", largeRun, "a real etcd limits the size of an object with its status"},
}
