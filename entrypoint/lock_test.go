package main

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestStepLocksItsStartedFileOnlyWithTheFlag(t *testing.T) {
	for flag, want := range map[string]error{"-lock=false": nil, "-lock": syscall.EWOULDBLOCK} {
		dir := t.TempDir()
		s, err := parseStepFlags([]string{flag, "-step", "0", "-steps", "step-a", "-run_dir", dir, "-links_dir", t.TempDir(), "-entrypoint", "true"})
		must(t, errors.Join(err, s.layout.markContainerStarted()))
		started, err := os.Open(filepath.Join(dir, "0", startedFile))
		must(t, err)
		if got := errors.Join(syscall.Flock(int(started.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), started.Close()); !errors.Is(got, want) {
			t.Errorf("%s: locking the file returned %v, want %v", flag, got, want)
		}
	}
}
