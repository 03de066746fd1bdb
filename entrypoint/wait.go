package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
)

// errEarlierStepFailed means that an earlier step failed or was skipped.
var errEarlierStepFailed = errors.New("Skipping step because a previous step failed") //nolint:staticcheck // Pipelines-as-Code matches this Tekton message.

// waitInterruptedError means that a terminating signal arrived while the step was waiting.
type waitInterruptedError struct{ signal syscall.Signal }

func (e waitInterruptedError) Error() string { return "stopped while waiting: " + e.signal.String() }

// A fileWait waits for files that another container, the kubelet or the user creates.
type fileWait struct {
	files       []string
	needContent bool // also wait until the files are not empty
}

func (w *fileWait) addFlags(f podflag.Set) {
	f.Func(podflag.WaitFile, "comma-separated `files` to wait for", commaListFlag(&w.files))
	f.BoolVar(&w.needContent, podflag.WaitFileContent, false, "also wait until each -wait_file is non-empty")
}

// wait blocks until all files exist. It fails if one appears with ".err" appended, or if a terminating signal arrives.
func (w *fileWait) wait(signals <-chan os.Signal) error {
	return waitForFiles(w.files, w.allReady, signals)
}

// awaitFiles is like fileWait.wait, for files that may be empty.
func awaitFiles(signals <-chan os.Signal, files ...string) error {
	return (&fileWait{files: files}).wait(signals)
}

// awaitPreviousStart blocks until the previous step's container has started, if there is one.
func (l *stepLayout) awaitPreviousStart(signals <-chan os.Signal) error {
	started := l.startedFiles()
	if i := slices.Index(started, l.runDirPath(startedFile)); i > 0 {
		return awaitFiles(signals, started[i-1])
	}
	return nil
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

// allReady reports whether all files exist. It returns errEarlierStepFailed if one
// exists with ".err" appended.
func (w *fileWait) allReady() (bool, error) {
	ready := true
	for _, file := range w.files {
		exists, err := w.isReady(file)
		if err != nil {
			return false, err
		}
		ready = ready && exists
	}
	return ready, nil
}

func (w *fileWait) isReady(file string) (bool, error) {
	info, err := os.Stat(file) // follows symlinks, which downward API volumes use
	switch {
	case err == nil && (!w.needContent || info.Size() > 0):
		return true, nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return false, fmt.Errorf("waiting for the previous step: %w", err) // fail now, because this error would repeat forever
	}
	if _, err := os.Stat(file + ".err"); err == nil {
		return false, errEarlierStepFailed
	}
	return false, nil
}
