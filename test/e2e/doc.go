// Package e2e tests the installed controller against a real API server and kubelet. make test
// starts a cluster for it through gate.sh. On a cluster that already runs Millrace, use:
//
//	KUBECONFIG=… AUDIT_LOG=… go test -tags e2e ./test/e2e
//
// Cases that need only a YAML file are in testdata, and package parity runs them.
package e2e
