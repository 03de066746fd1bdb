package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// Values of the entry "Reason" in the termination message.
const (
	reasonSkipped         = "Skipped"
	reasonTimeoutExceeded = "TimeoutExceeded"
	reasonPostFileFailed  = "NextStepNotTold"
)

// An outcome describes how a step finished.
type outcome struct {
	startedAt     time.Time // when the command started, or when the step gave up
	ran           bool      // the command ran, so results may exist
	code          int       // the command's exit code, or else the entrypoint's
	reason        string    // set if the step was skipped, timed out or could not write its post file
	skippedByWhen bool      // a when expression was false; the next step still runs

	signalled bool // the container received a signal while the command ran
}

// commandExited reports whether the exit code is the command's. Only then can onError apply.
func (exit outcome) commandExited() bool { return exit.ran && exit.reason == "" }

func outcomeWithoutCommand(code int, reason string) outcome {
	return outcome{startedAt: time.Now(), code: code, reason: reason}
}

// run waits for the previous step, runs the command and records the outcome. It returns the exit
// code.
func (s step) run(signals <-chan os.Signal) int {
	if err := errors.Join(s.credentials.writeFiles(), s.announceStart(), s.wait(signals)); err != nil {
		logf("not starting %s: %v", s.command[0], err)
		return s.record(outcomeOfWaitError(err))
	}
	s.inheritedValues, s.linkedValues = s.inheritedResults(), s.linkedResults()
	status := s.record(s.startOrPause(signals))
	if s.stayAlive && status == 0 {
		waitForTermination(signals)
	}
	return status
}

// waitForTermination keeps a finished native sidecar alive, or the kubelet would run it again.
func waitForTermination(signals <-chan os.Signal) {
	for sig := range signals {
		if terminates(signalNumber(sig)) {
			return
		}
	}
}

func (s step) start(signals <-chan os.Signal) (outcome, error) {
	switch shouldRun, err := s.substituteResults(); {
	case err != nil:
		return outcome{}, err
	case !shouldRun:
		logf("step skipped: a when expression is false")
		return outcome{reason: reasonSkipped, skippedByWhen: true}, nil
	}
	if err := s.prepare(); err != nil {
		return outcome{}, err
	}
	path, err := lookPath(s.command[0], os.Getenv("PATH"))
	if err != nil {
		return outcome{}, err
	}
	return s.execute(path, signals)
}

// prepare creates the step's directories and script. It runs after the earlier steps have finished,
// so they cannot tamper with the checked paths.
func (s step) prepare() error {
	if s.metadataDir != "" {
		if err := makeDir(s.metadataDir); err != nil {
			return err
		}
		if err := makeDir(filepath.Join(s.metadataDir, "results")); err != nil {
			return err
		}
	}
	if s.artifacts {
		if err := makeDir(filepath.Join(s.metadataDir, filepath.Dir(artifactsFile))); err != nil {
			return err
		}
	}
	if s.scriptFile == "" {
		return nil
	}
	if s.stayAlive || s.exec { // a restarted sidecar finds its old script
		if err := os.Remove(s.scriptFile); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return writeNew(s.scriptFile, s.scriptText(), 0o755)
}

// record writes the termination message, the exit code and, last, the post file. It returns the
// container's exit code.
func (s step) record(exit outcome) int {
	runNext := exit.skippedByWhen || exit.commandExited() && (exit.code == 0 || s.continueOnError)
	err := s.writeMessage(exit)
	// As in Tekton, oversized results fail this step but do not skip the next one.
	_, tooLarge := errors.AsType[*messageTooLargeError](err)
	recorded := err == nil || tooLarge
	if recorded && (exit.commandExited() || exit.skippedByWhen) && s.metadataDir != "" {
		codeErr := overwrite(filepath.Join(s.metadataDir, "exitCode"), strconv.Itoa(exit.code))
		recorded, err = codeErr == nil, errors.Join(err, codeErr)
	}
	if postErr := s.writePostFile(runNext && recorded || s.debugContinues(exit)); postErr != nil {
		err = errors.Join(err, fmt.Errorf("telling the next step: %w", postErr))
		// Without any post file the next step would wait forever. This reason makes the controller
		// stop the pod.
		if s.writePostFile(false) != nil {
			exit.reason = reasonPostFileFailed
			err = errors.Join(err, s.writeMessage(exit))
		}
	}
	switch {
	case err != nil:
		logf("%v", err)
		return exitFailed
	case runNext:
		return 0
	default:
		return exit.code
	}
}

// writePostFile signals the next step, if there is one, to run or to skip.
func (s step) writePostFile(runNext bool) error {
	switch {
	case s.postFile == "":
		return nil
	case runNext:
		return overwrite(s.postFile, "")
	default:
		return overwrite(s.postFile+".err", "")
	}
}

func outcomeOfWaitError(err error) outcome {
	if stopped, ok := errors.AsType[stoppedError](err); ok {
		return outcomeWithoutCommand(exitSignalled+int(stopped.signal), reasonSkipped)
	}
	if errors.Is(err, errEarlierStep) {
		return outcomeWithoutCommand(exitFailed, reasonSkipped)
	}
	return outcomeWithoutCommand(exitFailed, "")
}
