package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

const (
	pollInterval = 25 * time.Millisecond

	// The sidecars together have sidecarGrace to exit, and each has at least minSidecarGrace. Those are the kubelet's rules.
	sidecarGrace, minSidecarGrace = 30 * time.Second, 2 * time.Second
	// stoppedPodGrace is the sidecars' part of the grace period of a pod that is being stopped. The push needs the rest.
	stoppedPodGrace = 15 * time.Second
)

// awaitWriters waits until no container can change the workspaces: it waits for the steps, and then stops the sidecars, one group
// after another. A group lists the values that its sidecars' entrypoints have for the flag -control. Stopping the pod cancels ctx.
func awaitWriters(ctx context.Context, postFiles []string, sidecars [][]string) error {
	grace, expire := context.WithCancel(context.WithoutCancel(ctx))
	defer expire()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(stoppedPodGrace, expire) })()
	awaitSteps(ctx, postFiles)
	defer time.AfterFunc(sidecarGrace, expire).Stop()
	for _, group := range sidecars {
		if err := stopSidecars(grace, group); err != nil {
			return fmt.Errorf("stop the sidecars: %w", err)
		}
	}
	return nil
}

// stopSidecars returns when the sidecars' commands have exited. It has them killed when grace ends.
func stopSidecars(grace context.Context, sidecars []string) error {
	for _, sidecar := range sidecars {
		if err := os.WriteFile(sidecar+".stop", nil, 0o644); err != nil {
			return err
		}
	}
	start := time.Now()
	for _, sidecar := range sidecars {
		for killed := false; isLocked(sidecar + ".lock"); time.Sleep(pollInterval) { //nolint:forbidigo // the push must wait for the lock
			if killed || grace.Err() == nil || time.Since(start) < minSidecarGrace {
				continue
			}
			log.Printf("killing %s, which has not exited after its stop signal", filepath.Base(sidecar))
			if err := os.WriteFile(sidecar+".kill", nil, 0o644); err != nil {
				return err
			}
			killed = true
		}
	}
	return nil
}

// awaitSteps waits until every step has written its post file, which marks the step as finished. Checking only the last step is not
// enough: if the pod is stopped, a step that never ran writes its post file while an earlier step may still be changing the workspaces.
// Stopping the pod cancels ctx. From then on, awaitSteps waits only for steps whose process is alive.
func awaitSteps(ctx context.Context, postFiles []string) {
	poll := time.NewTicker(pollInterval)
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
func isAlive(postFile string) bool { return isLocked(filepath.Join(filepath.Dir(postFile), "started")) }

func isLocked(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return !os.IsNotExist(err)
	}
	defer file.Close()
	return syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB) != nil
}
