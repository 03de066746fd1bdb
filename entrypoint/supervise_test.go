package main

import (
	"os"
	"syscall"
	"testing"
)

// supervised starts a sidecar and returns once its script has created the file "up".
func (p *pod) supervised(script string, flags ...string) *container {
	p.t.Helper()
	c := p.sh("")
	c.Args = append([]string{program, "sidecar", "-stop_file", p.path("run", "out"), "-termination_path", c.message}, flags...)
	c.Args = append(c.Args, "--", "/bin/sh", "-c", script)
	c.start()
	p.waitForFile("workspace", "up")
	return c
}

const idle = "; touch up; while :; do sleep 0.01; done"

func TestSupervisorStopsTheSidecarAfterTheSteps(t *testing.T) {
	for name, test := range map[string]struct {
		script, postFile string
		flags            []string
		message          string
	}{
		"default action":  {"true" + idle, "out", nil, "143\n"},
		"failed step":     {"true" + idle, "out.err", nil, "143\n"},
		"own message":     {"trap 'printf bye > ../termination-step-0; exit 3' TERM" + idle, "out", nil, "3\nbye"},
		"stop signal":     {"trap 'exit 0' USR1" + idle, "out", []string{"-stop_signal", "10"}, "0\n"},
		"ignores signals": {"trap '' TERM" + idle, "out", []string{"-grace", "1ms"}, "137\n"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			c := p.supervised(test.script, test.flags...)
			p.must(os.WriteFile(p.path("run", test.postFile), nil, 0o644))
			equal(t, "exit status", c.exit(), 0)
			equal(t, "message", p.read("termination-step-0"), "stopped after the steps with exit code "+test.message)
		})
	}
}

func TestSupervisorReturnsTheExitCodeOfASidecarThatExitsEarly(t *testing.T) {
	p := newPod(t)
	c := p.supervised("echo log; touch up; exit 4")
	equal(t, "exit status", c.exit(), 4)
	equal(t, "log", c.stdout.String(), "log\n")
	equal(t, "message", p.read("termination-step-0"), "")

	p = newPod(t)
	c = p.supervised("trap 'exit 5' TERM" + idle)
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status after the kubelet's signal", c.exit(), 5)
}
