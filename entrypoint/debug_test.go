package main

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestDebugScriptsResumeOrFailAStepAtABreakpoint(t *testing.T) {
	for script, c := range map[string]struct {
		before, ran bool
		status      int
	}{
		"debug-continue":                 {ran: true},
		"debug-fail-continue":            {ran: true, status: 1},
		"debug-beforestep-continue":      {before: true, ran: true},
		"debug-beforestep-fail-continue": {before: true, status: 1},
	} {
		t.Run(script, func(t *testing.T) {
			p := newPod(t)
			p.must(os.Mkdir(p.path("run", "0"), 0o777))
			line, flags := "echo ran; exit 3", []string{"-debug_dir", p.path("debug")}
			if c.before {
				line, flags = "echo ran", append(flags, "-debug_before_step")
			}
			step := p.sh(line, flags...).start()
			step.waitUntilBlocked()
			p.waitForFile("debug", "info", "0")
			p.must(exec.Command(p.path("debug", "scripts", script)).Run())
			equal(t, "exit status", step.exit(), c.status)
			equal(t, "command ran", step.stdout.String() == "ran\n", c.ran)
			p.sh("true").wantExit(c.status) // the next step is skipped after a failure
		})
	}
}

func TestStepThatIsFailedAtABreakpointFollowsOnError(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("run", "0"), 0o777))
	step := p.sh("exit 3", "-debug_dir", p.path("debug"), "-on_error", "continue").start()
	step.waitUntilBlocked()
	p.waitForFile("debug", "info", "0")
	p.must(exec.Command(p.path("debug", "scripts", "debug-fail-continue")).Run())
	equal(t, "exit status", step.exit(), 1)
	p.sh("true").wantExit(0)
}

func TestSIGTERMFailsAStepThatIsPausedAtABreakpoint(t *testing.T) {
	p := newPod(t)
	step := p.sh("exit 3", "-debug_dir", p.path("debug"), "-on_error", "continue").start()
	step.waitUntilBlocked()
	p.must(step.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", step.exit(), 1)
	p.sh("true").wantExit(1).wantStderr("Skipping step")
}
