package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// runWithBreakpoints runs the command. In debug mode it pauses before it or after a failure.
func (s *stepRunner) runWithBreakpoints(signals <-chan os.Signal) stepExit {
	if s.pauseBeforeStep {
		if exit, resumed := s.pauseAtBreakpoint("before the step", "debug-beforestep", ".beforestepexit", signals); !resumed {
			return exit
		}
	}
	started := time.Now()
	exit, err := s.prepareAndExecute(signals)
	if err != nil {
		logf("%v", err)
		exit = exitWithoutCommand(exitFailed, "")
	}
	switch failed := exit.exitCode != 0 && exit.reason == "" && !exit.signalled; {
	case failed && s.debugDir != "":
		exit, _ = s.pauseAtBreakpoint("after a failure", "debug", ".breakpointexit", signals)
		exit.commandRan = !exit.signalled // report the results, which the user may have corrected
	case failed && s.pauseDir != "" && !(s.ignoreExitCode && exit.commandRan):
		exit = s.pauseAfterFailure(exit, signals)
	}
	exit.startedAt = started
	return exit
}

// pauseAtBreakpoint waits at a breakpoint until the user runs the continue or the fail-continue
// script. Both scripts create a file next to the post file. The name of the fail-continue file ends
// in ".err".
func (s *stepRunner) pauseAtBreakpoint(breakpointName, script, suffix string, signals <-chan os.Signal) (exit stepExit, resumed bool) {
	marker, script := s.postFile+suffix, filepath.Join(s.debugDir, "scripts", script)
	err := errors.Join(
		makeDir(filepath.Join(s.debugDir, "info", filepath.Base(filepath.Dir(s.postFile)))),
		writeNewFile(script+"-continue", "#!/bin/sh\necho 0 >'"+marker+"'\n", 0o755),
		writeNewFile(script+"-fail-continue", "#!/bin/sh\necho 1 >'"+marker+".err'\n", 0o755))
	if err == nil {
		logf("paused %s; in this container, run %s-continue or %[2]s-fail-continue", breakpointName, script)
		decision := stepRunner{waitFiles: []string{marker}}
		err = waitForFiles(decision.waitFiles, decision.waitFilesReady, signals)
	}
	var code []byte
	if err == nil {
		code, err = readRegularFile(marker, maxMessageBytes)
	}
	if err == nil && strings.Trim(string(code), "0\n") == "" {
		return exitWithoutCommand(0, ""), true
	}
	if err != nil && !errors.Is(err, errEarlierStepFailed) {
		logf("breakpoint: %v", err)
	}
	exit = exitWithoutCommand(exitFailed, "")
	exit.signalled = errors.As(err, new(waitInterruptedError))
	return exit, false
}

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
