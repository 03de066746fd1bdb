package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"time"
)

// errEarlierStepFailed means that an earlier step failed or was skipped.
var errEarlierStepFailed = errors.New("Skipping step because a previous step failed") //nolint:staticcheck // Pipelines-as-Code matches this Tekton message.

// waitInterruptedError means that a terminating signal arrived while the step was waiting.
type waitInterruptedError struct{ signal syscall.Signal }

func (e waitInterruptedError) Error() string { return "stopped while waiting: " + e.signal.String() }

// waitUntilRunnable blocks until the step's wait files exist and all step containers have started.
func (s *stepRunner) waitUntilRunnable(signals <-chan os.Signal) error {
	if err := waitForFiles(s.waitFiles, s.waitFilesReady, signals); err != nil {
		return err
	}
	allStarted := stepRunner{waitFiles: s.startedFiles()}
	return waitForFiles(allStarted.waitFiles, allStarted.waitFilesReady, signals)
}

// awaitPreviousStart blocks until the previous step's container has started, if there is one.
func (s *stepRunner) awaitPreviousStart(signals <-chan os.Signal) error {
	var previous stepRunner
	if i := slices.Index(s.startedFiles(), s.runDirPath(startedFile)); i > 0 {
		previous.waitFiles = s.startedFiles()[i-1 : i]
	}
	return waitForFiles(previous.waitFiles, previous.waitFilesReady, signals)
}

// waitForFiles blocks until ready returns true or an error. It calls ready whenever the files may have
// changed.
func waitForFiles(files []string, ready func() (bool, error), signals <-chan os.Signal) error {
	if ready, err := ready(); ready || err != nil {
		return err // no need to start a watcher; this is usual for the first step
	}
	w := newFileWatcher()
	defer w.Close()
	for {
		// Watch before checking, so that no change is missed in between.
		for _, file := range files {
			w.Watch(file)
		}
		if ready, err := ready(); ready || err != nil {
			return err
		}
		select {
		case <-w.Changed():
		case <-time.After(w.PollInterval()):
		case sig := <-signals:
			if sig := signalNumber(sig); isTerminatingSignal(sig) {
				return waitInterruptedError{sig}
			}
		}
	}
}

// waitFilesReady reports whether all wait files exist. It returns errEarlierStepFailed if one
// exists with ".err" appended.
func (s *stepRunner) waitFilesReady() (bool, error) {
	allReady := true
	for _, file := range s.waitFiles {
		exists, err := s.waitFileReady(file)
		if err != nil {
			return false, err
		}
		allReady = allReady && exists
	}
	return allReady, nil
}

func (s *stepRunner) waitFileReady(file string) (bool, error) {
	info, err := os.Stat(file) // follows symlinks, which downward API volumes use
	switch {
	case err == nil && (!s.waitForContent || info.Size() > 0):
		return true, nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("waiting for the previous step: %w", err) // fail now, because this error would repeat forever
	}
	if _, err := os.Stat(file + ".err"); err == nil {
		return false, errEarlierStepFailed
	}
	return false, nil
}
