package main

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"
)

// prestarted wraps the step in `entrypoint await`, which blocks until the test calls pod.release with the step's final args and env.
func (c *container) prestarted() *container {
	c.pod.t.Helper()
	c.pod.must(os.WriteFile(c.pod.path("late"), nil, 0o644))
	c.Args = slices.Insert(c.Args, 1, "await", c.pod.path("late"), strconv.Itoa(c.index))
	return c
}

// release unblocks waiting steps by atomically replacing their values file, as the kubelet updates a downward API volume.
func (p *pod) release(values string) {
	p.t.Helper()
	p.must(os.WriteFile(p.path("late.new"), []byte(values), 0o644))
	p.must(os.Rename(p.path("late.new"), p.path("late")))
}

func TestPrestartedStepWaitsForItsArgsAndUsesThemVerbatim(t *testing.T) {
	const hostile = "$(HOME) $$ $HOME `id` \"a\" 'b' \\ \n\t\u2028é-entrypoint\n"
	p := newPod(t)
	first := p.step([]string{"-timeout", "1m"}, "/bin/sh", "-c", `printf '%s|' "$LATE" "$KEPT" "${EMPTY-unset}" "$@" > seen`, "sh", "pending").prestarted()
	first.Env = []string{"LATE=pending", "KEPT=kept", "EMPTY=pending"}
	second := p.sh("cp seen copy").prestarted()
	first.start().waitUntilBlocked()
	second.start().waitUntilBlocked()
	for _, dir := range []string{"run", "steps", "workspace"} {
		entries, err := os.ReadDir(p.path(dir))
		p.must(err)
		equal(t, "entries in "+dir+" before the release", len(entries), 0)
	}

	var args []any
	for i := range len(first.Args[4:]) - 1 { // the arguments after "await FILE 0", except the last
		args = append(args, i)
	}
	values, err := json.Marshal([]map[string]any{{"args": append(args, hostile, "", "7"), "env": map[string]string{"LATE": hostile, "EMPTY": ""}}, {}})
	p.must(err)
	released := time.Now().Truncate(time.Millisecond)
	p.release(string(values))
	equal(t, "first exit status", first.exit(), 0)
	equal(t, "second exit status", second.exit(), 0)
	equal(t, "values", p.read("workspace", "copy"), hostile+"|kept||"+hostile+"||7|")
	if started := first.startedAt(); started.Before(released) {
		t.Errorf("StartedAt is %v, before the release at %v", started, released)
	}
}

func TestPrestartedStepReportsSkippedIfTerminatedWhileWaiting(t *testing.T) {
	p := newPod(t)
	c := p.sh("echo > ran").prestarted().start()
	c.waitUntilBlocked()
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 143)
	c.wantMessage("3/Reason", "Skipped")
	equal(t, "posted", c.posted(), "out.err")
	equal(t, "command's file", p.read("workspace", "ran"), "<none>")
}

func TestPrestartedStepWaitsForTheReadyAnnotation(t *testing.T) {
	p := newPod(t)
	c := p.sh("echo > ran", "-wait_file", p.path("ready"), "-wait_file_content").prestarted()
	p.release("[{}]")
	c.start().waitUntilBlocked()
	equal(t, "command's file", p.read("workspace", "ran"), "<none>")
	p.must(os.WriteFile(p.path("ready"), []byte("READY"), 0o644))
	equal(t, "exit status", c.exit(), 0)
	equal(t, "command's file", p.read("workspace", "ran"), "\n")
}

func TestPrestartedStepFailsIfItsValuesFileIsInvalid(t *testing.T) {
	for values, message := range map[string]string{
		`[{`:                         "unexpected end of JSON input",
		`[]`:                         "no entry for step 0",
		`[{"args":[99]}]`:            "args[0] must be a string or an index into the container's",
		`[{"args":[0,-1]}]`:          "args[1] must be a string or an index into the container's",
		`[{"args":[null]}]`:          "args[0] must be a string or an index into the container's",
		`[{"env":{"A":"a\u0000b"}}]`: `set the step's environment variable "A"`,
	} {
		p := newPod(t)
		c := p.sh("echo > ran").prestarted()
		p.release(values)
		c.wantExit(exitFailed).wantStderr(message)
		equal(t, "posted after "+values, c.posted(), "out.err")
		equal(t, "command's file after "+values, p.read("workspace", "ran"), "<none>")
	}
}

func FuzzParseLateValues(f *testing.F) {
	f.Add(`[{"args":[1,"$(A)",0],"env":{"A":"b"}}]`, "0")
	f.Add(`[{},{"args":[ 1e0, {} ]}]`, "1")
	f.Fuzz(func(t *testing.T, raw, step string) {
		predicted := []string{"a", "b"}
		args, _, err := parseLateValues([]byte(raw), step, predicted)
		if err != nil {
			return
		}
		encoded, err := json.Marshal(args)
		must(t, err)
		again, _, err := parseLateValues(fmt.Appendf(nil, `[{"args":%s}]`, encoded), "0", nil)
		if err != nil || !slices.Equal(args, again) {
			t.Errorf("%q became %q, %v", args, again, err)
		}
	})
}

func TestPrestartedStepsSetUpInOrder(t *testing.T) {
	p := newPod(t)
	steps := p.isolated(nil, "true", "pwd -P")
	dir := p.path("workspace", "late")
	steps[1].Args = slices.Insert(steps[1].Args, 1, "-chdir", dir)
	first, second := steps[0].prestarted(), steps[1].prestarted()
	p.release("[{}, {}]")
	second.start().waitUntilBlocked()
	equal(t, "started file before the first step's", p.read("run", "1", "started"), "<none>")
	equal(t, "first exit status", first.start().exit(), 0)
	equal(t, "second exit status", second.exit(), 0)
	equal(t, "working directory", second.stdout.String(), dir+"\n")
}
