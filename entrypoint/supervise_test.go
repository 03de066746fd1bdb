package main

import (
	"os"
	"syscall"
	"testing"
	"time"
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

func (p *pod) isLocked(name string) bool {
	p.t.Helper()
	file, err := os.Open(p.path("run", name))
	p.must(err)
	defer file.Close()
	return syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
}

func TestControlledSidecarHoldsItsLockUntilItHasWrittenItsFiles(t *testing.T) {
	const reports = "trap 'sleep 0.1; echo signal >> report; exit' TERM"
	for name, test := range map[string]struct {
		script string
		flags  []string
		orders []string
		want   string
	}{
		"regular":       {script: reports, orders: []string{"db.stop"}, want: "signal\n"},
		"native":        {script: reports, flags: []string{"-stay"}, orders: []string{"db.stop"}, want: "signal\n"},
		"ignores TERM":  {script: "trap '' TERM", orders: []string{"db.stop", "db.kill"}, want: "<none>"},
		"missing hook":  {script: reports, flags: []string{"-pre_stop", "/missing"}, orders: []string{"db.stop"}, want: "signal\n"},
		"sleeping hook": {script: reports, flags: []string{"-pre_stop_sleep", "1ms"}, orders: []string{"db.stop"}, want: "signal\n"},
		"hook": {
			script: reports, flags: []string{"-pre_stop", "sh", "-pre_stop", "-c", "-pre_stop", "sleep 0.3; echo hook >> report"},
			orders: []string{"db.stop"}, want: "hook\nsignal\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			c := p.supervised(test.script+idle, append([]string{"-control", p.path("run", "db")}, test.flags...)...)
			for _, order := range test.orders {
				equal(t, "locked before "+order, p.isLocked("db.lock"), true)
				p.must(os.WriteFile(p.path("run", order), nil, 0o644))
			}
			for p.isLocked("db.lock") {
				time.Sleep(time.Millisecond)
			}
			equal(t, "report", p.read("workspace", "report"), test.want)
			if name == "native" {
				time.Sleep(50 * time.Millisecond)
				p.must(c.Process.Signal(syscall.SIGTERM))
			}
			equal(t, "exit status", c.exit(), 0)
		})
	}
}

func TestControlledSidecarDoesNotStartAfterTheOrderToStop(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("run", "db.stop"), nil, 0o644))
	c := p.sh("")
	c.Args = []string{program, "sidecar", "-control", p.path("run", "db"), "--", "/bin/sh", "-c", "echo started"}
	equal(t, "exit status", c.start().exit(), 0)
	equal(t, "log", c.stdout.String(), "")
}

func TestSidecarGetsOneStopSignalIfThePodIsStoppedToo(t *testing.T) {
	p := newPod(t)
	c := p.supervised("trap 'echo signal >> report' TERM; touch up; until [ -e end ]; do sleep 0.01; done", "-control", p.path("run", "db"))
	p.must(c.Process.Signal(syscall.SIGTERM))
	p.waitForFile("workspace", "report")
	p.must(os.WriteFile(p.path("run", "db.stop"), nil, 0o644))
	time.Sleep(200 * time.Millisecond)
	p.must(os.WriteFile(p.path("workspace", "end"), nil, 0o644))
	equal(t, "exit status", c.exit(), 0)
	equal(t, "report", p.read("workspace", "report"), "signal\n")
}
