package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestMkdirCreatesWorldWritableDirectoriesAndKeepsModesOfExistingOnes(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("workspace", "old"), 0o700))
	p.must(exec.Command(program, "mkdir", p.path("workspace", "old"), p.path("workspace", "old", "a", "b")).Run())
	equal(t, "modes", p.sh("stat -c '%n %a' old old/a old/a/b").wantExit(0).stdout.String(), "old 700\nold/a 777\nold/a/b 777\n")
}

func TestMkdirContinuesAfterAnError(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("workspace", "file"), nil, 0o644))
	out, err := exec.Command(program, "mkdir", p.path("workspace", "file"), p.path("workspace", "dir")).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "not a directory") {
		t.Errorf("got the error %v and the output %q, want success and \"not a directory\"", err, out)
	}
	p.sh("test -d dir").wantExit(0)
}

func TestStepStartsAfterAnEarlierStepDeletesOrReplacesItsWorkingDir(t *testing.T) {
	for change, want := range map[string]string{
		"rmdir src":                         "777\n",
		"rmdir src; mkdir src; touch src/f": "755\nf\n",
		"rmdir src; mkdir -m 700 other; touch other/g; ln -s other src": "700\ng\n",
	} {
		p := newPod(t)
		p.must(os.Mkdir(p.path("workspace", "src"), 0o755))
		first, second := p.sh("umask 022; "+change), p.sh("stat -c %a .; ls")
		second.Dir = p.path("workspace", "src")
		second.start().waitUntilBlocked()
		first.wantExit(0)
		equal(t, "exit status", second.exit(), 0)
		equal(t, change, second.stdout.String(), want)
	}
}
