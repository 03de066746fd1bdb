package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// pauseAfterFailure lets the user of `millrace run --debug` inspect a failed step, and returns the outcome that the user chooses.
// If the user chooses "fail", the step keeps its exit code and, unlike after a Tekton breakpoint, later steps are skipped.
// The program entrypoint/local reports the choice by renaming the file "state" to "resume" (continue) or "resume.err" (fail).
func (s *stepRunner) pauseAfterFailure(exit stepExit, signals <-chan os.Signal) stepExit {
	state := strings.Join(append([]string{s.workingDir}, os.Environ()...), "\x00")
	err := writeNewFile(filepath.Join(s.pauseDir, "state"), state, 0o600)
	if err == nil {
		// The CLI detects a paused step by the start of this log message; see logs.PauseMessage.
		logf("paused for debugging after exit code %d", exit.exitCode&0xff)
		decision := stepRunner{waitFiles: []string{filepath.Join(s.pauseDir, "resume")}}
		err = waitForFiles(decision.waitFiles, decision.waitFilesReady, signals)
	}
	switch {
	case err == nil:
		exit.exitCode, exit.commandRan = 0, true
	case errors.As(err, new(waitInterruptedError)):
		exit.signalled = true
	case !errors.Is(err, errEarlierStepFailed):
		logf("pausing: %v", err)
	}
	return exit
}
