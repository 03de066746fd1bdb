package main

import (
	"os"
	"syscall"
	"testing"
	"time"
)

// With -stay, a sidecar's container keeps running after its script succeeds (rule 15 in doc.go).
func TestNativeSidecarStaysAliveAfterSuccess(t *testing.T) {
	p := newPod(t)
	c := p.step([]string{"-stay", "-script", "#!/bin/sh\necho done > " + p.path("run", "done") + "\n", "-script_file", p.path("scripts", "sidecar")},
		p.path("scripts", "sidecar"))
	c.start()
	p.waitForFile("run", "0", "out") // Without -stay, the process would exit after writing this file.
	p.must(c.Process.Signal(syscall.SIGWINCH))
	time.Sleep(50 * time.Millisecond)
	if err := c.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatalf("the sidecar exited before SIGTERM: %v", err)
	}
	equal(t, "exit status", c.exit(), 0)
}

func TestFailedNativeSidecarRerunsAfterRestart(t *testing.T) {
	for _, mode := range []string{"-stay", "-min_lifetime=1ms"} {
		p := newPod(t)
		flags := []string{mode, "-script", "#!/bin/sh\nexit 3\n", "-script_file", p.path("scripts", "sidecar")}
		p.step(flags, p.path("scripts", "sidecar")).wantExit(3)
		p.must(os.RemoveAll(p.path("run", "0")))
		p.steps = nil // the restarted container waits for no earlier step
		p.step(flags, p.path("scripts", "sidecar")).wantExit(3)
	}
}

func TestEntrypointStaysRunningForTheDurationOfTheMinLifetimeFlag(t *testing.T) {
	const lifetime = 200 * time.Millisecond
	start := time.Now()
	newPod(t).sh("exit 3", "-min_lifetime", lifetime.String()).wantExit(3)
	if took := time.Since(start); took < lifetime {
		t.Errorf("exited after %v", took)
	}
}

func TestSIGTERMMakesEntrypointExitEarlyDespiteTheMinLifetimeFlag(t *testing.T) {
	p := newPod(t)
	c := p.sh("exit 3", "-min_lifetime", "1h").start()
	p.waitForFile("run", "0", "out.err")
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 3)
}

func TestNativeSidecarExitsWhenItsScriptHandlesTheStopSignal(t *testing.T) {
	p := newPod(t)
	c := p.sh("trap 'exit 0' TERM"+idle, "-stay").start()
	p.waitForFile("workspace", "up")
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 0)
}
