//go:build e2e

package e2efaults

import (
	"os"
	"slices"
	"time"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// refused is a scenario in which the API server refuses connections for a minute. The controller loses its Lease meanwhile.
func refused(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(15))
	s.must(s.proxy.RefuseConnections())
	s.create("b", quick)
	time.Sleep(time.Minute)
	s.must(s.proxy.AcceptConnections())
	s.succeeds("a", "b")
}

// halfOpenHTTP2 checks that the controller uses HTTP/2 pings to detect a half-open connection. client-go pings after 30 s and waits 15 s for the reply.
func halfOpenHTTP2(s *testEnv) { s.checkHalfOpen(time.Minute) }

// halfOpenHTTP1 checks that the controller detects a half-open HTTP/1.1 connection. HTTP/1.1 has no pings, so the idle watch must time out.
func halfOpenHTTP1(s *testEnv) {
	s.env = append(s.env, "DISABLE_HTTP2=1")
	s.checkHalfOpen(90*time.Second + slack)
}

// checkHalfOpen drops all traffic on existing connections. The controller must reopen its watches within the limit.
func (s *testEnv) checkHalfOpen(limit time.Duration) {
	s.startWithoutLease()
	s.createRunning("a", sleeps(15))
	from := time.Now()
	s.proxy.Silence()
	s.awaitWatch(crds.ResourceTaskRuns, from, limit)
	s.awaitWatch("pods", from, limit)
	s.succeeds("a")
}

// blackHole drops all traffic for a minute, on both existing and new connections. The leader loses its Lease meanwhile.
func blackHole(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(15))
	s.proxy.BlackHole()
	s.create("b", quick)
	time.Sleep(time.Minute)
	s.must(s.proxy.AcceptConnections())
	s.proxy.Reset()
	s.succeeds("a", "b")
}

func resets(s *testEnv) {
	s.start()
	s.create("a", sleeps(5))
	for range 10 {
		s.proxy.Reset()
		time.Sleep(time.Second)
	}
	s.succeeds("a")
}

// createResponseLost resets the connection after the API server has created a run's pod. The run must not get a second pod.
func createResponseLost(s *testEnv) {
	s.start()
	injected := make(chan struct{})
	s.proxy.BeforeResponse(s.podCreation(), func() {
		s.proxy.Reset()
		close(injected)
	})
	s.create("a", quick)
	s.succeeds("a")
	select {
	case <-injected:
	default:
		s.t.Error("run a succeeded, but the proxy saw no request to create its pod")
	}
}

// podCreation returns the request that the fault proxy sees when the controller creates a pod in the test's namespace.
func (s *testEnv) podCreation() faultproxy.Request {
	return faultproxy.Request{Verb: "create", Resource: "pods", Namespace: s.ns}
}

// certificateExpired checks that the controller rejects an expired API server certificate and recovers once it is
// renewed. The controller may lose its Lease in the meantime.
func certificateExpired(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(15))
	s.must(s.proxy.Present(s.proxy.CA, time.Now().Add(-time.Minute)))
	s.proxy.Reset()
	s.create("b", quick)
	time.Sleep(20 * time.Second)
	s.wantNoStatus("b", "the API server's certificate has expired")
	s.must(s.proxy.Present(s.proxy.CA, time.Now().Add(time.Hour)))
	s.succeeds("a", "b")
}

// caRotated adds a new CA to the controller's CA file, waits for the reload, and then switches the server to a
// certificate from that CA. The controller must keep working without a restart.
func caRotated(s *testEnv) {
	s.start()
	s.createRunning("a", sleeps(400))
	next, err := faultproxy.NewCA()
	s.must(err)
	s.must(os.WriteFile(s.caFile, slices.Concat(s.proxy.CA.PEM(), next.PEM()), 0o600))
	time.Sleep(5*time.Minute + 10*time.Second) // client-go reloads the CA file every five minutes
	s.must(s.proxy.Present(next, time.Now().Add(time.Hour)))
	from := time.Now()
	s.proxy.Reset()
	s.create("b", quick)
	s.awaitWatch(crds.ResourceTaskRuns, from, waitLimit)
	s.succeeds("a", "b")
}
