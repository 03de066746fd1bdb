package main

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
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

// fakeSidecar holds a sidecar's lock until delay after the file with this suffix appears. It then records the time in exited.
func fakeSidecar(control, obeys string, delay time.Duration, exited *atomic.Int64) {
	lock, start := must(os.Create(control+".lock")), time.Now()
	check(syscall.Flock(int(lock.Fd()), syscall.LOCK_EX))
	go func() {
		for !isPosted(control + obeys) {
			time.Sleep(pollInterval)
		}
		time.Sleep(delay)
		exited.Store(int64(time.Since(start).Round(time.Second).Seconds()))
		check(lock.Close())
	}()
}

func TestPushStopsTheSidecarsInOrderAndWaitsForThem(t *testing.T) {
	for name, test := range map[string]struct {
		regularObeys string
		podStopsAt   time.Duration
		want         [2]int64 // the seconds after which the regular and the native sidecar exit
	}{
		"both exit":                        {regularObeys: ".stop", podStopsAt: time.Hour, want: [2]int64{6, 7}},
		"one ignores the signal":           {regularObeys: ".kill", podStopsAt: time.Hour, want: [2]int64{36, 37}},
		"the pod stops during the step":    {regularObeys: ".kill", podStopsAt: time.Second, want: [2]int64{17, 18}},
		"the pod stops during the waiting": {regularObeys: ".kill", podStopsAt: 10 * time.Second, want: [2]int64{26, 27}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			step := must(os.Create(dir + "/started"))
			defer step.Close()
			check(syscall.Flock(int(step.Fd()), syscall.LOCK_EX))
			synctest.Test(t, func(t *testing.T) {
				var regular, native atomic.Int64
				fakeSidecar(dir+"/regular", test.regularObeys, time.Second, &regular)
				fakeSidecar(dir+"/native", ".stop", time.Second, &native)
				time.AfterFunc(5*time.Second, func() { check(os.WriteFile(dir+"/out.err", nil, 0o600)) })
				ctx, cancel := context.WithTimeout(t.Context(), test.podStopsAt)
				defer cancel()
				check(awaitWriters(ctx, []string{dir + "/out"}, [][]string{{dir + "/never-started", dir + "/regular"}, {dir + "/native"}}))
				if got := [2]int64{regular.Load(), native.Load()}; got != test.want {
					t.Errorf("the sidecars exited after %v seconds, want %v", got, test.want)
				}
			})
		})
	}
}
