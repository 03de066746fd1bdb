package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// On clusters without image volumes, an init container copies the entrypoint binary into the pod.
func TestInitCopiesTheEntrypointBinary(t *testing.T) {
	dir := t.TempDir()
	to := filepath.Join(dir, "entrypoint")
	// Simulate a partial file left by an init container that was killed.
	must(t, os.WriteFile(to+".part", []byte("half"), 0o444))
	for range 2 { // Init containers can restart, so the copy must be idempotent.
		if out, err := exec.Command(program, "init", program, to).CombinedOutput(); err != nil {
			t.Fatalf("entrypoint init failed: %v\n%s", err, out)
		}
	}
	info, err := os.Stat(to)
	must(t, err)
	equal(t, "mode", info.Mode(), os.FileMode(0o555))
	entries, err := os.ReadDir(dir)
	must(t, err)
	equal(t, "files in the directory", len(entries), 1)
	if out, err := exec.Command(to, "-entrypoint", "/bin/sh", "-termination_path", filepath.Join(dir, "message"), "--", "-c", "exit 6").
		CombinedOutput(); err == nil || err.Error() != "exit status 6" {
		t.Errorf("the copy: %v: %s", err, out)
	}
}

func TestInitExitsNonZeroOnWrongArgumentsOrMissingSourceFile(t *testing.T) {
	for _, args := range [][]string{{"init"}, {"init", "a"}, {"init", "a", "b", "c"}} {
		out, err := exec.Command(program, args...).CombinedOutput()
		if err == nil || err.Error() != "exit status 2" {
			t.Errorf("entrypoint %q returned %v, want exit status 2\n%s", args, err, out)
		}
	}
	out, err := exec.Command(program, "init", "/no/such", filepath.Join(t.TempDir(), "x")).CombinedOutput()
	if err == nil || err.Error() != "exit status 1" {
		t.Errorf("the entrypoint returned %v, want exit status 1\n%s", err, out)
	}
}
