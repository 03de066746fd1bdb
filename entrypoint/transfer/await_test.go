package main

import (
	"context"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func TestPushWaitsUntilNoStepCanRun(t *testing.T) {
	running, neverStarted, skipped := t.TempDir(), t.TempDir(), t.TempDir()
	check(os.WriteFile(filepath.Join(skipped, "out.err"), nil, 0o600))
	lock := must(os.Create(filepath.Join(running, "started")))
	check(syscall.Flock(int(lock.Fd()), syscall.LOCK_EX))
	synctest.Test(t, func(t *testing.T) {
		ctx, signal := context.WithCancel(t.Context())
		returned := make(chan struct{}, 1)
		go func() {
			awaitSteps(ctx, []string{running + "/out", neverStarted + "/out", skipped + "/out"})
			returned <- struct{}{}
		}()
		for i, next := range []func(){func() {}, signal, func() { check(lock.Close()) }} {
			next()
			time.Sleep(time.Second)
			if got, want := len(returned) == 1, i == 2; got != want {
				t.Errorf("after event %d, the wait has ended: %t", i, got)
			}
		}
	})
}
