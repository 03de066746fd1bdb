package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// startOrPause runs the command between the step's breakpoints, if it has any.
func (s step) startOrPause(signals <-chan os.Signal) ending {
	if s.debugBefore {
		if end, resumed := s.pause("before the step", "debug-beforestep", ".beforestepexit", signals); !resumed {
			return end
		}
	}
	started := time.Now()
	end, err := s.start(signals)
	if err != nil {
		complainf("%v", err)
		end = neverRan(exitFailed, "")
	}
	if s.debugDir != "" && end.code != 0 && end.reason == "" && !end.signalled {
		end, _ = s.pause("after a failure", "debug", ".breakpointexit", signals)
		end.ran = !end.signalled // report the results, which the user may have corrected
	}
	end.started = started
	return end
}

// pause waits until the user runs one of two scripts. They create a marker next to
// the post file, with ".err" appended to fail the step.
func (s step) pause(where, script, suffix string, signals <-chan os.Signal) (end ending, resumed bool) {
	marker, script := s.postFile+suffix, filepath.Join(s.debugDir, "scripts", script)
	err := errors.Join(
		makeDir(filepath.Join(s.debugDir, "info", filepath.Base(filepath.Dir(s.postFile)))),
		writeNew(script+"-continue", "#!/bin/sh\necho 0 >'"+marker+"'\n", 0o755),
		writeNew(script+"-fail-continue", "#!/bin/sh\necho 1 >'"+marker+".err'\n", 0o755))
	if err == nil {
		complainf("paused %s; in this container, run %s-continue or %[2]s-fail-continue", where, script)
		decision := step{waitFiles: []string{marker}}
		err = await(decision.waitFiles, decision.ready, signals)
	}
	var code []byte
	if err == nil {
		code, err = readRegular(marker, maxMessage)
	}
	if err == nil && strings.Trim(string(code), "0\n") == "" {
		return neverRan(0, ""), true
	}
	if err != nil && !errors.Is(err, errEarlierStep) {
		complainf("breakpoint: %v", err)
	}
	end = neverRan(exitFailed, "")
	end.signalled = errors.As(err, new(stoppedError))
	return end, false
}

// debugContinues reports whether the next step runs although this one failed.
// As in Tekton, it does in a debugged run, unless the pod is stopping.
func (s step) debugContinues(end ending) bool {
	return s.debugDir != "" && !end.signalled && end.reason != reasonSkipped
}
