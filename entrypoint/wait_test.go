package main

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A pod's containers run concurrently, so the entrypoint has to enforce the order of the steps.
func TestStepsRunInOrder(t *testing.T) {
	p := newPod(t)
	clone := p.sh("echo clone >> log")
	build := p.sh("echo build >> log")
	test := p.sh("echo test >> log")

	// Start the later steps first, before the directories that they watch exist.
	test.start()
	build.start()
	time.Sleep(20 * time.Millisecond)
	equal(t, "what has run before the first step", p.read("workspace", "log"), "<none>")
	clone.start()

	for _, c := range p.steps {
		equal(t, c.name, c.exit(), 0)
		equal(t, c.name+" posted", c.posted(), "out")
		equal(t, c.name+" exit code", c.exitCode(), "0")
		c.wantMessage()
	}
	equal(t, "log", p.read("workspace", "log"), "clone\nbuild\ntest\n")
}

// If the inotify event were missed, the waiting step would start only at the next recheck, five seconds later.
func TestInotifyStartsNextStepImmediately(t *testing.T) {
	if !inotifyWorks() {
		t.Skip("inotify is unavailable")
	}
	wantPromptStart(t, func(p *pod) (*container, time.Time) {
		p.sh("true")
		second := p.sh("true").start()
		second.waitUntilBlocked()
		p.steps[0].wantExit(0)
		equal(t, "second step", second.exit(), 0)
		return second, p.steps[0].postedAt()
	})
}

func inotifyWorks() bool {
	fd, err := syscall.InotifyInit1(syscall.IN_CLOEXEC)
	if err != nil {
		return false
	}
	return syscall.Close(fd) == nil
}

// A busy node can run out of inotify instances, so steps must fall back to polling.
func TestWaitPollsWithoutInotify(t *testing.T) {
	const none = "echo 0 > /proc/sys/user/max_inotify_instances && "
	if out, err := exec.Command("unshare", "-Ur", "sh", "-c", none+"true").CombinedOutput(); err != nil {
		t.Skipf("no user namespaces here: %s", out)
	}
	unshare, err := exec.LookPath("unshare")
	must(t, err)
	wantPromptStart(t, func(p *pod) (*container, time.Time) {
		p.sh("true")
		second := p.sh("true")
		second.Path, second.Args = unshare, append([]string{"unshare", "-Ur", "sh", "-c", none + `exec "$0" "$@"`}, second.Args...)
		second.start()
		time.Sleep(100 * time.Millisecond) // Give the second step time to start polling.
		p.steps[0].wantExit(0)
		equal(t, "second step", second.exit(), 0)
		return second, p.steps[0].postedAt()
	})
}

// runAs sets the step's user and group ID. It skips the test unless the test runs as root.
func (c *container) runAs(id uint32) {
	if os.Getuid() != 0 {
		c.pod.t.Skip("only root can run steps as another user")
	}
	c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: id, Gid: id}}
}

func TestStepsCanRunAsDifferentUsers(t *testing.T) {
	p := newPod(t)
	users := []uint32{0, 1000, 2000, 0}
	for i, uid := range users {
		// Each step reads the previous step's exit code, which another user wrote.
		line := "id -u >> " + p.path("workspace", fmt.Sprint("by-", i))
		if i > 0 {
			line += fmt.Sprintf(" && cat %s", p.status(i-1, "exitCode"))
		}
		p.sh(line).runAs(uid)
	}
	for i := range users {
		p.steps[len(users)-1-i].start()
	}
	for i, c := range p.steps {
		if status := c.exit(); status != 0 {
			t.Errorf("step of user %d: exit status %d: %s", users[i], status, c.stderr)
		}
		equal(t, "user", strings.TrimSpace(p.read("workspace", fmt.Sprint("by-", i))), fmt.Sprint(users[i]))
	}
}

func TestStepWaitsUntilEveryWaitFileExists(t *testing.T) {
	p := newPod(t)
	c := p.sh("echo ran > ran", "-wait_file", p.path("a", "b", "one")+","+p.path("two")).start()
	p.must(os.WriteFile(p.path("two"), nil, 0o644))
	time.Sleep(30 * time.Millisecond)
	equal(t, "ran with one file of two", p.read("workspace", "ran"), "<none>")
	p.must(os.MkdirAll(p.path("a", "b"), 0o755))
	p.must(os.WriteFile(p.path("a", "b", "one"), nil, 0o644))
	equal(t, "exit status", c.exit(), 0)
}

// The kubelet updates a downward API file by atomically replacing the ..data symlink.
func TestStepWaitsUntilTheDownwardAPIFileHasContent(t *testing.T) {
	wantPromptStart(t, func(p *pod) (*container, time.Time) {
		p.must(os.MkdirAll(p.path("downward", "..v1"), 0o755))
		p.must(os.WriteFile(p.path("downward", "..v1", "ready"), nil, 0o644))
		p.must(os.Symlink("..v1", p.path("downward", "..data")))
		p.must(os.Symlink("..data/ready", p.path("downward", "ready")))

		c := p.sh("echo ran > ran", "-wait_file", p.path("downward", "ready"), "-wait_file_content").start()
		c.waitUntilBlocked()
		equal(t, "ran before there was content", p.read("workspace", "ran"), "<none>")

		p.must(os.MkdirAll(p.path("downward", "..v2"), 0o755))
		p.must(os.WriteFile(p.path("downward", "..v2", "ready"), []byte("READY"), 0o644))
		p.must(os.Symlink("..v2", p.path("downward", "..new")))
		swapped := time.Now()
		p.must(os.Rename(p.path("downward", "..new"), p.path("downward", "..data")))
		equal(t, "exit status", c.exit(), 0)
		return c, swapped
	})
}

// When a pod is deleted, the kubelet also sends SIGTERM to the steps that are still waiting.
func TestWaitingStepExitsAsSkippedOnSIGTERM(t *testing.T) {
	p := newPod(t)
	p.sh("true")
	second := p.sh("echo ran > ran").start()
	second.waitUntilBlocked()
	p.must(second.Process.Signal(syscall.SIGWINCH)) // SIGWINCH must not interrupt the wait.
	time.Sleep(20 * time.Millisecond)
	p.must(second.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", second.exit(), exitSignalled+int(syscall.SIGTERM))
	second.wantMessage("3/Reason", "Skipped").wantStderr("terminated")
	equal(t, "posted", second.posted(), "out.err")
	equal(t, "ran", p.read("workspace", "ran"), "<none>")
}
