//go:build e2e

package e2efaults

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"time"

	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// processes returns the scenarios with a broken stderr, stalled metrics clients or a blocked worker.
func processes() []scenario {
	return []scenario{
		{name: "nobody-reads-standard-error-any-more", numbers: []int{25}, try: stderrBroken},
		{name: "standard-error-is-closed", numbers: []int{25}, try: stderrClosed},
		{name: "clients-of-metrics-that-do-not-read", numbers: []int{25}, try: metricsUnread},
		{name: "calls-for-one-run-hang-for-10-minutes", numbers: []int{24}, try: oneHangs, long: true},
	}
}

// stderrBroken closes the read end of the controller's stderr pipe. The resulting SIGPIPE must not kill the controller.
func stderrBroken(s *testEnv) {
	with := s.command
	s.command = func() *exec.Cmd {
		read, write, err := os.Pipe()
		if err != nil {
			panic(err)
		}
		read.Close() //nolint:errcheck // the pipe is being broken on purpose
		cmd := with()
		cmd.Stderr = write
		return cmd
	}
	s.start()
	s.create("a", slow(2))
	s.succeeds("a")
	s.checkRecovery()
}

func stderrClosed(s *testEnv) {
	with := s.command
	s.command = func() *exec.Cmd {
		cmd := with()
		cmd.Args = append([]string{"sh", "-c", `exec "$0" "$@" 2>&-`}, cmd.Args...)
		cmd.Path = "/bin/sh"
		return cmd
	}
	s.start()
	s.create("a", slow(2))
	s.succeeds("a")
	s.checkRecovery()
}

// oneHangs makes all API calls for one run hang for ten minutes. The remaining workers must keep completing other runs.
func oneHangs(s *testEnv) {
	s.start()
	endFaults := s.plan(faultproxy.Fault{
		On:      faultproxy.Selector{Namespace: s.ns, Name: "stuck*", Filter: func(r apiserver.Request) bool { return r.Verb != "list" && r.Verb != "watch" }},
		Verdict: apiserver.Verdict{Fault: "calls for one run hang", Lose: apiserver.BeforeActing, Hang: true},
	})
	from := time.Now()
	s.create("stuck", quick)
	s.awaitFault("calls for one run hang")
	for i := 0; time.Since(from) < 10*time.Minute; i++ {
		name := fmt.Sprint("free-", i)
		s.create(name, quick)
		s.within(time.Minute, "run "+name+" to end, while calls for another hang", func() bool {
			run, err := s.get(name)
			why, over := reason(run)
			return err == nil && over && why == "Succeeded"
		})
		s.sleep(20 * time.Second)
	}
	if why, ended := reason(s.mustGet("stuck")); ended {
		s.fatalf("run stuck completed with %s although all its API calls hang", why)
	}
	endFaults()
	s.succeeds("stuck")
	s.checkRecovery()
}

// metricsUnread opens many connections that request /metrics and never read the responses. Runs and other scrapes
// must still work.
func metricsUnread(s *testEnv) {
	s.start()
	for range 100 {
		c, err := net.Dial("tcp", s.metrics)
		s.must(err)
		defer c.Close()
		for range 20 {
			if _, err := fmt.Fprintf(c, "GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"); err != nil {
				break
			}
		}
	}
	s.create("a", slow(2))
	s.succeeds("a")
	if code, _ := s.replica.get(s.ctx, "/metrics"); code != 200 {
		s.fatalf("/metrics returned %d to another client, want 200", code)
	}
	s.checkRecovery()
}
