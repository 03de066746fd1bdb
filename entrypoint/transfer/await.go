package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// awaitSteps waits until no step can change a file. The last step's post file does not show that, because a step that
// waits writes its own as soon as the pod is stopped. ctx ends at that point, and the kubelet bounds the rest of the wait.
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

// isAlive reports whether a step's entrypoint may hold its lock. One that was killed or never started writes no post file.
func isAlive(postFile string) bool {
	started, err := os.Open(filepath.Join(filepath.Dir(postFile), "started"))
	if err != nil {
		return !os.IsNotExist(err)
	}
	defer started.Close()
	return syscall.Flock(int(started.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
}
