package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// SIGINT and SIGQUIT are forwarded too, but are not tested because a shell's background jobs ignore them.
func TestSignalsReachTheProcessGroup(t *testing.T) {
	for _, sig := range []syscall.Signal{syscall.SIGTERM, syscall.SIGHUP, syscall.SIGUSR1} {
		t.Run(sig.String(), func(t *testing.T) {
			p := newPod(t)
			n := strconv.Itoa(int(sig))
			c := p.sh(`
				sh -c 'trap "echo > child-heard; exit 0" ` + n + `; echo > child-ready; while :; do sleep 0.05; done' &
				trap "echo > heard; wait; exit 9" ` + n + `
				while [ ! -e child-ready ]; do sleep 0.01; done
				echo > ready
				while :; do sleep 0.05; done`).start()
			p.waitForFile("workspace", "ready")
			p.must(c.Process.Signal(sig))
			equal(t, "exit status", c.exit(), 9)
			equal(t, "command", p.read("workspace", "heard"), "\n")
			equal(t, "its child", p.read("workspace", "child-heard"), "\n")
			equal(t, "posted", c.posted(), "out.err")
		})
	}
}

// Neither signal is meant for the step's command. The Go runtime uses SIGURG internally, and SIGPIPE means that a write by the entrypoint failed.
func TestSIGURGAndSIGPIPEAreNotForwarded(t *testing.T) {
	p := newPod(t)
	c := p.sh(`trap "echo > heard" URG PIPE; trap "exit 9" TERM; echo > ready; while :; do sleep 0.02; done`).start()
	p.waitForFile("workspace", "ready")
	p.must(c.Process.Signal(syscall.SIGURG))
	p.must(c.Process.Signal(syscall.SIGPIPE))
	time.Sleep(100 * time.Millisecond) // Give a wrongly forwarded signal time to arrive.
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 9)
	equal(t, "heard", p.read("workspace", "heard"), "<none>")
}

func TestSIGTERMKillsTheCommandAndIsRecordedInTheTerminationMessage(t *testing.T) {
	p := newPod(t)
	c := p.sh("echo > ready; sleep 60").start()
	p.waitForFile("workspace", "ready")
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 255)
	c.wantMessage("3/Signalled", "true")
}

// As PID 1, the entrypoint inherits orphaned processes. It must reap them without using their exit codes as the step's.
func TestPID1ReapsOrphans(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can make a pid namespace")
	}
	p := newPod(t)
	c := p.sh(`
		i=0
		while [ $i -lt 50 ]; do
			i=$((i+1))
			sh -c 'sh -c "exit 5" & exit 0'
		done
		sh -c 'sleep 0.05; echo > last' &
		echo > made
		while [ ! -e go ]; do sleep 0.01; done
		exit 23`)
	c.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	c.start()
	p.waitForFile("workspace", "made")
	pid := strconv.Itoa(c.Process.Pid)
	p.until("one child is left, the command", func() bool { return len(childrenOf(t, pid)) == 1 })
	p.must(os.WriteFile(p.path("workspace", "go"), nil, 0o644))
	equal(t, "exit status", c.exit(), 23)
}

// The step must finish even though a background process keeps its stdout open.
func TestBackgroundProcessDoesNotBlockStep(t *testing.T) {
	p := newPod(t)
	c := p.sh("setsid sleep 300 & echo $! > sleeper; echo done", "-output_grace", "10ms", "-stdout_path", p.path("results", "out"))
	c.Stdout, c.Stderr = nil, nil // With output pipes, exec.Cmd would wait for the background sleep.
	c.wantExit(0)
	equal(t, "copy of the output", p.read("results", "out"), "done\n")
	if pid, err := strconv.Atoi(strings.TrimSpace(p.read("workspace", "sleeper"))); err == nil {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
}

// The step must finish even if a background process writes so fast that the output pipe never drains.
func TestBackgroundOutputDoesNotBlockStep(t *testing.T) {
	p := newPod(t)
	c := p.sh("yes & sleep 0.3; echo done", "-output_grace", "10ms", "-stdout_path", p.path("results", "out"))
	c.Stdout, c.Stderr = slowWriter{}, nil
	c.wantExit(0)
}

type slowWriter struct{}

func (slowWriter) Write(p []byte) (int, error) {
	time.Sleep(20 * time.Millisecond)
	return len(p), nil
}

func childrenOf(t *testing.T, parent string) []string {
	t.Helper()
	all, err := filepath.Glob("/proc/[0-9]*")
	must(t, err)
	var children []string
	for _, process := range all {
		if pid := filepath.Base(process); processStat(pid).parent == parent {
			children = append(children, pid)
		}
	}
	return children
}

type stat struct{ state, parent string }

// processStat parses /proc/PID/stat. It splits at the last ")" because the command name may contain any character.
func processStat(pid string) stat {
	line, err := os.ReadFile(filepath.Join("/proc", strings.TrimSpace(pid), "stat"))
	if err != nil {
		return stat{}
	}
	fields := strings.Fields(string(line[bytes.LastIndexByte(line, ')')+1:]))
	return stat{state: fields[0], parent: fields[1]}
}
