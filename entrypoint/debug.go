package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"

	"millrace/internal/formats/podflag"
	"millrace/internal/formats/steplog"
)

// A debugger pauses a step for the user, at Tekton's breakpoints or for millrace run --debug.
type debugger struct {
	layout          *stepLayout
	breakpointDir   string // gets the scripts that resume the step; empty disables breakpoints
	pauseBeforeStep bool
	pauseDir        string // if set, a failed step pauses for millrace run --debug
}

func (d *debugger) addFlags(f podflag.Set) {
	f.StringVar(&d.breakpointDir, podflag.DebugDir, "", "pause after a failure, with debug scripts in this `directory`")
	f.BoolVar(&d.pauseBeforeStep, podflag.DebugBeforeStep, false, "also pause before the command")
	f.StringVar(&d.pauseDir, podflag.PauseDir, "", "after a failure, wait for the file resume or resume.err in this `directory`")
}

// pauseAtBreakpoint waits at a breakpoint until the user runs the continue or the fail-continue
// script. Both scripts create a file next to the post file. The name of the fail-continue file ends
// in ".err".
func (d *debugger) pauseAtBreakpoint(breakpointName, script, suffix string, signals <-chan os.Signal) (exit stepExit, resumed bool) {
	marker, script := d.layout.postFile+suffix, filepath.Join(d.breakpointDir, "scripts", script)
	err := errors.Join(
		makeDir(filepath.Join(d.breakpointDir, "info", filepath.Base(filepath.Dir(d.layout.postFile)))),
		writeNewFile(script+"-continue", "#!/bin/sh\necho 0 >'"+marker+"'\n", 0o755),
		writeNewFile(script+"-fail-continue", "#!/bin/sh\necho 1 >'"+marker+".err'\n", 0o755))
	if err == nil {
		logf("paused %s; in this container, run %s-continue or %[2]s-fail-continue", breakpointName, script)
		err = awaitFiles(signals, marker)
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
func (d *debugger) pauseAfterFailure(exit stepExit, signals <-chan os.Signal) stepExit {
	state := strings.Join(append([]string{d.layout.workingDir}, os.Environ()...), "\x00")
	err := writeNewFile(filepath.Join(d.pauseDir, "state"), state, 0o600)
	if err == nil {
		logf(steplog.Paused+" after exit code %d", exit.exitCode&0xff)
		err = awaitFiles(signals, filepath.Join(d.pauseDir, "resume"))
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
