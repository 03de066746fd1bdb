package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// errEarlierStep means that an earlier step failed or was skipped.
var errEarlierStep = errors.New("Skipping step because a previous step failed") //nolint:staticcheck // Tekton's text, which Pipelines-as-Code matches

// stoppedError means that a terminating signal arrived while the step was waiting.
type stoppedError struct{ signal syscall.Signal }

func (e stoppedError) Error() string { return "stopped while waiting: " + e.signal.String() }

// wait blocks until the step's wait files exist and all step containers have started.
func (s step) wait(signals <-chan os.Signal) error {
	if err := await(s.waitFiles, s.ready, signals); err != nil {
		return err
	}
	allStarted := step{waitFiles: s.startedFiles()}
	return await(allStarted.waitFiles, allStarted.ready, signals)
}

// await blocks until ready returns true or an error. It calls ready whenever the files may have
// changed.
func await(files []string, ready func() (bool, error), signals <-chan os.Signal) error {
	if ready, err := ready(); ready || err != nil {
		return err // usually the first step, which needs no watch
	}
	w := newWatcher()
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
			if sig := signalNumber(sig); terminates(sig) {
				return stoppedError{sig}
			}
		}
	}
}

// ready reports whether all wait files exist. It returns errEarlierStep for an ".err" file.
func (s step) ready() (bool, error) {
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

func (s step) waitFileReady(file string) (bool, error) {
	info, err := os.Stat(file) // follows symlinks, which downward API volumes use
	switch {
	case err == nil && (!s.waitContent || info.Size() > 0):
		return true, nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("waiting for the step before: %w", err) // retrying would wait forever
	}
	if _, err := os.Stat(file + ".err"); err == nil {
		return false, errEarlierStep
	}
	return false, nil
}
