package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// awaitSteps waits until every step has written its post file, which marks the step as finished. Checking only the last step is not
// enough: if the pod is stopped, a step that never ran writes its post file while an earlier step may still be changing the workspaces.
// Stopping the pod cancels ctx. From then on, awaitSteps waits only for steps whose process is alive.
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

// isAlive reports whether a step's entrypoint may still be running. A running entrypoint holds a lock on the file "started", next to postFile.
// A missing postFile proves nothing, because an entrypoint that was killed or never started does not write it.
func isAlive(postFile string) bool {
	started, err := os.Open(filepath.Join(filepath.Dir(postFile), "started"))
	if err != nil {
		return !os.IsNotExist(err)
	}
	defer started.Close()
	return syscall.Flock(int(started.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
}
