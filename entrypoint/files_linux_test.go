package main

import (
	"os"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"
)

// A goroutine keeps swapping a directory with a symlink. Concurrent reads and writes must never reach the symlink's target.
func TestDirectorySwappedForSymlinkIsNotFollowed(t *testing.T) {
	dir := t.TempDir()
	steps, private := filepath.Join(dir, "steps"), filepath.Join(dir, "private")
	for _, each := range []string{filepath.Join(steps, "step-a", "results"), filepath.Join(private, "results")} {
		must(t, os.MkdirAll(each, 0o755))
	}
	must(t, os.WriteFile(filepath.Join(steps, "step-a", "results", "r"), []byte("public"), 0o644))
	must(t, os.WriteFile(filepath.Join(private, "results", "r"), []byte("secret"), 0o644))
	must(t, os.Symlink(private, filepath.Join(steps, "link")))

	// This goroutine keeps exchanging step-a with the symlink. The exchange is atomic, because a write would create a missing
	// step-a again, which would end the swapping. Every other round, it waits for the loop below to read the real file.
	var stop atomic.Bool
	var attempts, swaps atomic.Int64
	swapped := make(chan struct{})
	go func() {
		defer close(swapped)
		for a, link := filepath.Join(steps, "step-a"), filepath.Join(steps, "link"); !stop.Load(); {
			for range 2 {
				if err := unix.Renameat2(unix.AT_FDCWD, a, unix.AT_FDCWD, link, unix.RENAME_EXCHANGE); err != nil {
					t.Errorf("exchange %s and %s: %v", a, link, err)
					stop.Store(true)
				}
			}
			for from, n := attempts.Load(), swaps.Add(1); n%2 == 0 && attempts.Load() < from+2 && !stop.Load(); {
				runtime.Gosched()
			}
		}
	}()
	read := 0
	for !stop.Load() && (attempts.Load() < 3000 || swaps.Load() < 100 || read == 0) { // Run long enough to exercise the race.
		content, _, err := readFileWithSize(filepath.Join(steps, "step-a", "results", "r"), 2, 100)
		if string(content) == "secret" {
			t.Fatal("the secret was read")
		}
		if err == nil {
			read++
		}
		_ = overwriteFile(filepath.Join(steps, "step-a", "exitCode"), "0")
		attempts.Add(1)
	}
	stop.Store(true)
	<-swapped
	if _, err := os.Stat(filepath.Join(private, "exitCode")); err == nil {
		t.Error("written through the link")
	}
}
