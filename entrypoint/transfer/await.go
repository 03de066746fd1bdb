package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// awaitSteps waits until no step can change a file. It checks every step's post file, because when the pod is stopped, a waiting step
// writes its post file while an earlier step may still be running. ctx ends when the pod is stopped.
// awaitSteps then waits only for the steps that are still alive, and the kubelet bounds that wait.
func awaitSteps(ctx context.Context, postFiles []string) {
	poll := time.NewTicker(25 * time.Millisecond)
	defer poll.Stop()
	for slices.ContainsFunc(postFiles, func(file string) bool { return !isPosted(file) && (ctx.Err() == nil || isAlive(file)) }) {
		<-poll.C
	}
}

func isPosted(postFile string) bool {
	return slices.ContainsFunc([]string{postFile, postFile + ".err"}, func(file string) bool {
		_, err := os.Stat(file)
		return err == nil
	})
}

// isAlive reports whether a step's entrypoint may still be running, judging by its lock on the file "started".
// An entrypoint that was killed or never started writes no post file.
func isAlive(postFile string) bool {
	started, err := os.Open(filepath.Join(filepath.Dir(postFile), "started"))
	if err != nil {
		return !os.IsNotExist(err)
	}
	defer started.Close()
	return syscall.Flock(int(started.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
}
