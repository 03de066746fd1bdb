package main

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestMkdirCreatesWorkingDirectories(t *testing.T) {
	p := newPod(t)
	p.must(exec.Command(program, "mkdir", p.path("workspace", "a", "b"), p.path("workspace", "a"), p.path("workspace", "c")).Run())
	equal(t, "directories", p.sh("find . -type d | sort").wants(0).stdout.String(), ".\n./a\n./a/b\n./c\n")
}

func TestMkdirReportsConflictingFile(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("workspace", "file"), nil, 0o644))
	out, err := exec.Command(program, "mkdir", p.path("workspace", "file")).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "not a directory") {
		t.Errorf("%v: %s", err, out)
	}
}

func TestInitAlsoCreatesWorkingDirectories(t *testing.T) {
	p := newPod(t)
	p.must(exec.Command(program, "init", program, p.path("workspace", "copy"), "--", p.path("workspace", "a", "b"), p.path("workspace", "c")).Run())
	equal(t, "files", p.sh("find . | sort").wants(0).stdout.String(), ".\n./a\n./a/b\n./c\n./copy\n")
}
