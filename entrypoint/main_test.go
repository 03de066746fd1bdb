package main

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"millrace/test/util/race"
	"millrace/test/util/require"
)

// TestMain builds the entrypoint binary, which the tests run as a subprocess.
func TestMain(m *testing.M) { os.Exit(buildAndRun(m)) }

func buildAndRun(m *testing.M) int {
	if _, err := sources.ReadDir("."); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	dir, err := os.MkdirTemp("", "entrypoint")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if err := os.Chmod(dir, 0o755); err != nil { // some steps run as another user
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	program = filepath.Join(dir, "entrypoint")
	args := []string{"build", "-o", dir}
	if race.Enabled {
		args = append(args, "-race") // The test binary's race detector does not cover subprocesses.
		_ = os.Setenv("GORACE", "atexit_sleep_ms=0")
	}
	build := exec.Command("go", append(args, ".", "./mask")...)
	build.Stderr = os.Stderr
	if err := build.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "building the program:", err)
		return 1
	}
	return m.Run()
}

// sources embeds the Go files so that any source change invalidates the `go test` result cache.
//
//go:embed *.go mask/*.go
var sources embed.FS

// program is the path of the built program, set once by TestMain.
var program string

// pod is a fake pod: a temporary directory that holds the volumes shared by its steps.
type pod struct {
	t     testing.TB
	dir   string
	steps []*container
}

func newPod(tb testing.TB) *pod {
	tb.Helper()
	p := &pod{t: tb, dir: tb.TempDir()}
	p.must(os.Chmod(filepath.Dir(p.dir), 0o755)) // Some steps run as another user and need access.
	for _, volume := range []string{"run", "steps", "results", "scripts", "workspace"} {
		p.must(os.Mkdir(p.path(volume), 0o777))
		p.must(os.Chmod(p.path(volume), 0o777)) // The kubelet creates an emptyDir with mode 0777.
	}
	return p
}

func (p *pod) path(elements ...string) string {
	return filepath.Join(append([]string{p.dir}, elements...)...)
}

func (p *pod) must(err error) {
	p.t.Helper()
	must(p.t, err)
}

// container is the entrypoint process of one step in a fake pod.
type container struct {
	*exec.Cmd
	pod            *pod
	name           string
	index          int
	message        string // path of the termination message
	stdout, stderr *bytes.Buffer
}

// step adds an unstarted step that runs command in the workspace, with flags added to the standard entrypoint flags.
func (p *pod) step(flags []string, command ...string) *container {
	p.t.Helper()
	i := len(p.steps)
	name := fmt.Sprintf("step-%d", i)
	c := &container{pod: p, name: name, index: i, message: p.path("termination-" + name), stdout: new(bytes.Buffer), stderr: new(bytes.Buffer)}
	p.must(os.WriteFile(c.message, nil, 0o666))
	p.must(os.Chmod(c.message, 0o666)) // The kubelet creates the termination message file with mode 0666.

	args := []string{
		"-step", fmt.Sprint(i),
		"-run_dir", p.path("run"),
		"-termination_path", c.message,
		"-results_dir", p.path("results"),
		"-links_dir=",
		"-cgroup_dir=", // the test's own cgroup would add figures that differ each time
	}
	if slices.Contains(flags, "-marker") {
		args = append(args, p.earlierSteps()...)
	}
	args = append(args, flags...)
	args = append(args, "-entrypoint", command[0], "--")
	c.Cmd = exec.Command(program, append(args, command[1:]...)...)
	c.Dir = p.path("workspace")
	c.WaitDelay = 10 * time.Second // Do not hang if a leftover child process keeps the output pipe open.
	c.Stdout, c.Stderr = c.stdout, c.stderr
	p.steps = append(p.steps, c)
	return c
}

// earlierSteps returns the flags with which a step finds the results of the steps that the pod has so far.
// It marks those steps as started, because the step waits for that.
func (p *pod) earlierSteps() (flags []string) {
	p.t.Helper()
	for _, c := range p.steps {
		p.must(overwriteFile(p.path("run", fmt.Sprint(c.index), startedFile), ""))
		flags = append(flags, "-steps", c.name)
	}
	return flags
}

// status returns the path of a step's status directory, or of a file in it.
func (p *pod) status(step int, elements ...string) string {
	return p.path("run", fmt.Sprint(step), statusDir, filepath.Join(elements...))
}

// sh adds a step that runs a line of shell.
func (p *pod) sh(line string, flags ...string) *container {
	p.t.Helper()
	return p.step(flags, "/bin/sh", "-c", line)
}

func (c *container) start() *container {
	c.pod.t.Helper()
	c.pod.must(c.Start())
	c.pod.t.Cleanup(func() {
		if c.ProcessState == nil { // a failed test left the process running
			_ = c.Process.Kill()
			_ = c.Wait()
		}
	})
	return c
}

// exit waits for the step and returns its exit status.
func (c *container) exit() int {
	c.pod.t.Helper()
	overdue := time.AfterFunc(time.Minute, func() { _ = c.Process.Signal(syscall.SIGQUIT) })
	defer overdue.Stop()
	err := c.Wait()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		c.pod.t.Fatal(err)
	}
	if strings.Contains(c.stderr.String(), "DATA RACE") {
		c.pod.t.Errorf("%s reported a data race:\n%s", c.name, c.stderr)
	}
	return c.ProcessState.ExitCode()
}

// waitUntilBlocked waits until the entrypoint process is waiting on inotify. By then, the process has installed its signal handlers.
func (c *container) waitUntilBlocked() {
	c.pod.t.Helper()
	if !inotifyWorks() {
		time.Sleep(time.Second) // Without inotify the step polls, which the test cannot observe.
		return
	}
	c.pod.until(c.name+" waits", func() bool {
		open, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", c.Process.Pid))
		c.pod.must(err)
		return slices.ContainsFunc(open, func(fd string) bool {
			to, err := os.Readlink(fd)
			return err == nil && to == "anon_inode:inotify"
		})
	})
}

func (c *container) run() int {
	c.pod.t.Helper()
	return c.start().exit()
}

// wantExit runs the step and checks its exit status.
func (c *container) wantExit(status int) *container {
	c.pod.t.Helper()
	if got := c.run(); got != status {
		c.pod.t.Fatalf("%s exited with %d, want %d\nstdout: %s\nstderr: %s", c.name, got, status, c.stdout, c.stderr)
	}
	return c
}

// wantStderr checks that the step's standard error contains every given string.
func (c *container) wantStderr(parts ...string) *container {
	c.pod.t.Helper()
	for _, part := range parts {
		if !strings.Contains(c.stderr.String(), part) {
			c.pod.t.Errorf("%s should say %q on standard error, which has:\n%s", c.name, part, c.stderr)
		}
	}
	return c
}

// entries reads the termination message as Tekton's controller does: the last
// entry of a key wins.
func (c *container) entries() map[string]string {
	c.pod.t.Helper()
	raw, err := os.ReadFile(c.message)
	c.pod.must(err)
	if len(raw) > maxMessageBytes {
		c.pod.t.Errorf("%s: termination message of %d bytes", c.name, len(raw))
	}
	var all []messageEntry
	if err := json.Unmarshal(raw, &all); err != nil {
		c.pod.t.Fatalf("%s: termination message %q: %v", c.name, raw, err)
	}
	byKey := map[string]string{}
	for _, e := range all {
		byKey[fmt.Sprintf("%d/%s", e.Type, e.Key)] = e.Value
	}
	return byKey
}

// wantMessage checks that the termination message holds only StartedAt and the given pairs of "TYPE/KEY" and value, where TYPE is an entryType.
func (c *container) wantMessage(pairs ...string) *container {
	c.pod.t.Helper()
	got := c.entries()
	if _, err := time.Parse("2006-01-02T15:04:05.000Z07:00", got["3/StartedAt"]); err != nil {
		c.pod.t.Errorf("%s: StartedAt: %v", c.name, err)
	}
	delete(got, "3/StartedAt")
	for i := 0; i < len(pairs); i += 2 {
		if value, ok := got[pairs[i]]; !ok || value != pairs[i+1] {
			c.pod.t.Errorf("%s: entry %s is %q (there: %v), want %q", c.name, pairs[i], value, ok, pairs[i+1])
		}
		delete(got, pairs[i])
	}
	for key, value := range got {
		c.pod.t.Errorf("%s: entry %s, %q, should not be there", c.name, key, value)
	}
	return c
}

// wantPromptStart checks that a waiting step starts as soon as inotify wakes it, and does not wait for its next poll.
// The check makes up to five attempts, because a busy machine can delay the step.
func wantPromptStart(t *testing.T, scenario func(p *pod) (waited *container, unblockedAt time.Time)) {
	t.Helper()
	var late []time.Duration
	for range 5 {
		waited, unblockedAt := scenario(newPod(t))
		took := waited.startedAt().Sub(unblockedAt)
		if took <= recheckInterval/2 {
			return
		}
		late = append(late, took)
	}
	t.Errorf("the step started late in every attempt: %v", late)
}

// startedAt returns the start time in the step's termination message.
func (c *container) startedAt() time.Time {
	c.pod.t.Helper()
	started, err := time.Parse(time.RFC3339, c.entries()["3/StartedAt"])
	c.pod.must(err)
	return started
}

// postedAt returns when the step wrote the file that unblocks the next step.
func (c *container) postedAt() time.Time {
	c.pod.t.Helper()
	file, err := os.Stat(c.pod.path("run", fmt.Sprint(c.index), "out"))
	c.pod.must(err)
	return file.ModTime()
}

// posted returns the name of the completion file that the step wrote: "out" (success), "out.err" (failure) or "" (none).
func (c *container) posted() string {
	c.pod.t.Helper()
	found, err := filepath.Glob(c.pod.path("run", fmt.Sprint(c.index), "out*"))
	c.pod.must(err)
	if len(found) == 0 {
		return ""
	}
	if len(found) > 1 {
		c.pod.t.Errorf("%s posted more than once: %v", c.name, found)
	}
	return filepath.Base(found[0])
}

// exitCode returns the content of the file at $(steps.<name>.exitCode.path).
func (c *container) exitCode() string {
	return c.pod.read("run", fmt.Sprint(c.index), statusDir, "exitCode")
}

// read returns the content of a file in the pod, or "<none>" if the file does not exist.
func (p *pod) read(elements ...string) string {
	p.t.Helper()
	content, err := os.ReadFile(p.path(elements...))
	if errors.Is(err, fs.ErrNotExist) {
		return "<none>"
	}
	p.must(err)
	return string(content)
}

func (p *pod) waitForFile(elements ...string) {
	p.t.Helper()
	p.until("there is "+filepath.Join(elements...), func() bool {
		_, err := os.Stat(p.path(elements...))
		return err == nil
	})
}

func (p *pod) until(what string, is func() bool) {
	p.t.Helper()
	for deadline := time.Now().Add(time.Minute); !is(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(deadline) {
			p.t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func equal[T comparable](tb testing.TB, what string, got, want T) {
	tb.Helper()
	if got != want {
		tb.Errorf("%s: got %v, want %v", what, got, want)
	}
}

var must = require.NoError
