package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// startOrPause runs the command between the step's breakpoints, if it has any.
func (s step) startOrPause(signals <-chan os.Signal) outcome {
	if s.debugBefore {
		if exit, resumed := s.pause("before the step", "debug-beforestep", ".beforestepexit", signals); !resumed {
			return exit
		}
	}
	started := time.Now()
	exit, err := s.start(signals)
	if err != nil {
		logf("%v", err)
		exit = outcomeWithoutCommand(exitFailed, "")
	}
	if s.debugDir != "" && exit.code != 0 && exit.reason == "" && !exit.signalled {
		exit, _ = s.pause("after a failure", "debug", ".breakpointexit", signals)
		exit.ran = !exit.signalled // report the results, which the user may have corrected
	}
	exit.startedAt = started
	return exit
}

// pause waits until the user runs one of two scripts. They create a marker next to
// the post file, with ".err" appended to fail the step.
func (s step) pause(position, script, suffix string, signals <-chan os.Signal) (exit outcome, resumed bool) {
	marker, script := s.postFile+suffix, filepath.Join(s.debugDir, "scripts", script)
	err := errors.Join(
		makeDir(filepath.Join(s.debugDir, "info", filepath.Base(filepath.Dir(s.postFile)))),
		writeNew(script+"-continue", "#!/bin/sh\necho 0 >'"+marker+"'\n", 0o755),
		writeNew(script+"-fail-continue", "#!/bin/sh\necho 1 >'"+marker+".err'\n", 0o755))
	if err == nil {
		logf("paused %s; in this container, run %s-continue or %[2]s-fail-continue", position, script)
		decision := step{waitFiles: []string{marker}}
		err = await(decision.waitFiles, decision.ready, signals)
	}
	var code []byte
	if err == nil {
		code, err = readRegular(marker, maxMessage)
	}
	if err == nil && strings.Trim(string(code), "0\n") == "" {
		return outcomeWithoutCommand(0, ""), true
	}
	if err != nil && !errors.Is(err, errEarlierStep) {
		logf("breakpoint: %v", err)
	}
	exit = outcomeWithoutCommand(exitFailed, "")
	exit.signalled = errors.As(err, new(stoppedError))
	return exit, false
}

// debugContinues reports whether the next step runs although this one failed.
// As in Tekton, it does in a debugged run, unless the pod is stopping.
func (s step) debugContinues(exit outcome) bool {
	return s.debugDir != "" && !exit.signalled && exit.reason != reasonSkipped
}
