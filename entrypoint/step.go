package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"millrace/internal/formats/steplog"
)

// Values of the entry "Reason" in the termination message.
const (
	reasonSkipped         = "Skipped"
	reasonTimeoutExceeded = "TimeoutExceeded"
	reasonPostFileFailed  = "NextStepNotTold"
)

// A stepRunner runs one step, or a sidecar's script. Each field does one job and has its own file, where it defines its flags.
// The methods of stepRunner only decide the order.
type stepRunner struct {
	layout stepLayout

	// These act before the command.
	start        fileWait // for the previous step's post file
	credentials  credentialConfig
	repositories uploadedRepositories
	substituter  resultSubstituter
	script       stepScript
	caches       buildCaches

	// These run the command, or surround it.
	process  process
	masker   masker
	debugger debugger

	// These report the outcome.
	onError errorPolicy
	results resultStore
	writes  writeChecker
	message messageWriter
}

// newStepRunner returns a stepRunner whose parts are connected, but not configured yet.
func newStepRunner() *stepRunner {
	s := &stepRunner{}
	s.repositories.layout = &s.layout
	s.substituter.results = &s.results
	s.process.output.results = &s.results
	s.masker = masker{layout: &s.layout, results: &s.results}
	s.debugger.layout = &s.layout
	s.results.layout = &s.layout
	s.writes.layout = &s.layout
	s.message = messageWriter{results: &s.results, onError: &s.onError}
	return s
}

// A stepExit describes how a step finished.
type stepExit struct {
	startedAt     time.Time // when the command started or, if it never did, when the step finished
	commandRan    bool      // the command ran, so results may exist
	exitCode      int       // the command's exit code, or the entrypoint's own code if the command did not exit
	reason        string    // set if the step was skipped, timed out or could not write its post file
	skippedByWhen bool      // a when expression was false; the next step still runs

	fetched   bool   // git has asked for the commit of millrace run
	writes    string // the result of writeChecker.check
	usage     string // the result of measureUsage
	signalled bool   // the container received a signal while the command ran

	unusedCaches []string // the result of buildCaches.use

	hasSecrets bool   // the results contain a secret, or could not be checked
	secrets    string // the marks of those secrets, a tab, and where the step has left secrets in shared volumes; see logFilter.stop
}

// commandExited reports whether the command ran and did not time out. Only then can onError apply.
func (exit stepExit) commandExited() bool { return exit.commandRan && exit.reason == "" }

func exitWithoutCommand(code int, reason string) stepExit {
	return stepExit{startedAt: time.Now(), exitCode: code, reason: reason}
}

// run waits for the previous step, runs the command and records the outcome. It returns the exit
// code.
func (s *stepRunner) run(signals <-chan os.Signal) int {
	s.layout.workingDir, _ = syscall.Getwd() // read it before waiting, because an earlier step may delete the directory; empty on error
	if err := s.masker.start(s.process.isHermetic(), signals); err != nil {
		logf(steplog.NotStarting+"the step: %v", err) // the command may contain a secret
		if err = errors.Join(err, s.layout.markContainerStarted()); !errors.As(err, new(waitInterruptedError)) {
			err = errors.Join(err, s.waitUntilRunnable(signals)) // fail only after the earlier steps
		}
		return s.recordExit(exitForWaitError(err))
	}
	err := errors.Join(s.credentials.setUp(&s.layout), s.repositories.redirectGit(), s.layout.markContainerStarted(), s.waitUntilRunnable(signals))
	if err != nil {
		logf(steplog.NotStarting+"%s: %v", s.process.command[0], err)
		return s.recordExit(s.masker.stop(exitForWaitError(err), 0, s.message.path))
	}
	s.results.recordStart()
	started := time.Now()
	exit := s.masker.stop(s.runWithBreakpoints(signals), started.Unix(), s.message.path)
	exit.fetched = s.repositories.hasFetched()
	status := s.recordExit(exit)
	if !exit.signalled {
		s.process.lifetime.delayExit(started, status, signals)
	}
	return status
}

// waitUntilRunnable blocks until the step's wait files exist and all step containers have started.
func (s *stepRunner) waitUntilRunnable(signals <-chan os.Signal) error {
	if err := s.start.wait(signals); err != nil {
		return err
	}
	return awaitFiles(signals, s.layout.startedFiles()...)
}

// runWithBreakpoints runs the command. In debug mode it pauses before it or after a failure.
func (s *stepRunner) runWithBreakpoints(signals <-chan os.Signal) stepExit {
	if s.debugger.pauseBeforeStep {
		if exit, resumed := s.debugger.pauseAtBreakpoint("before the step", "debug-beforestep", ".beforestepexit", signals); !resumed {
			return exit
		}
	}
	started := time.Now()
	exit, err := s.prepareAndExecute(signals)
	if err != nil {
		logf("%v", err)
		exit = exitWithoutCommand(exitFailed, "")
	}
	failed := exit.exitCode != 0 && exit.reason == "" && !exit.signalled
	isIgnored := s.onError.ignoreExitCode && exit.commandRan
	switch {
	case failed && s.debugger.breakpointDir != "":
		exit, _ = s.debugger.pauseAtBreakpoint("after a failure", "debug", ".breakpointexit", signals)
		exit.commandRan = !exit.signalled // report the results, which the user may have corrected
	case failed && s.debugger.pauseDir != "" && !isIgnored:
		exit = s.debugger.pauseAfterFailure(exit, signals)
	}
	exit.startedAt = started
	return exit
}

func (s *stepRunner) prepareAndExecute(signals <-chan os.Signal) (stepExit, error) {
	switch shouldRun, err := s.substituter.substitute(&s.process.command); {
	case err != nil:
		return stepExit{}, err
	case !shouldRun:
		logf("step skipped: a when expression is false")
		return stepExit{reason: reasonSkipped, skippedByWhen: true}, nil
	}
	if err := s.createStepFiles(); err != nil {
		return stepExit{}, err
	}
	reenterWorkingDir(s.layout.workingDir)
	path, err := lookPath(s.process.command[0], os.Getenv("PATH"))
	if err != nil {
		return stepExit{}, err
	}
	shareCaches, unusedCaches, err := s.caches.use(s.layout.lastingVolumes())
	if err != nil {
		return stepExit{}, err
	}
	defer shareCaches()
	exit, err := s.process.execute(path, signals)
	exit.unusedCaches = unusedCaches
	return exit, err
}

// createStepFiles creates the step's directories and script. It runs after the earlier steps have
// finished, so they cannot tamper with these paths.
func (s *stepRunner) createStepFiles() error {
	if s.layout.metadataDir != "" {
		if err := makeDir(s.layout.metadataDir); err != nil {
			return err
		}
		if err := s.layout.createOutputDirs(); err != nil {
			return err
		}
	}
	if s.script.file == "" {
		return nil
	}
	if s.process.lifetime.isSidecar() { // a restarted sidecar must remove the script from its previous run
		if err := os.Remove(s.script.file); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return writeNewFile(s.script.file, s.script.text(&s.results), 0o755)
}

// recordExit writes the termination message, the exit code and, last, the post file that starts the
// next step. It returns the container's exit code.
func (s *stepRunner) recordExit(exit stepExit) int {
	runNext := s.onError.allowsNextStep(exit)
	exit.writes = s.writes.check(exit.exitCode)
	err := s.message.write(exit)
	// An unreadable result file fails the step. The step's onError setting decides whether the next step runs, as it does after a failed command.
	_, unreadable := errors.AsType[unreadableResultError](err)
	mayContinue := func() bool { return err == nil || unreadable && s.onError.continueOnError }
	hasExitCode := exit.commandExited() || exit.skippedByWhen
	if mayContinue() && hasExitCode && s.layout.metadataDir != "" {
		err = errors.Join(err, overwriteFile(filepath.Join(s.layout.metadataDir, "exitCode"), strconv.Itoa(exit.exitCode)))
	}
	if postErr := s.layout.writePostFile(runNext && mayContinue() || s.onError.continuesAfterFailureInDebug(exit)); postErr != nil {
		err = errors.Join(err, fmt.Errorf("writing the file that starts the next step: %w", postErr))
		// Try to write the post file with the ".err" suffix. If that fails too, the next step would
		// wait forever, so report a reason that makes the controller stop the pod.
		if s.layout.writePostFile(false) != nil {
			exit.reason = reasonPostFileFailed
			err = errors.Join(err, s.message.write(exit))
		}
	}
	switch {
	case err != nil:
		logf("%v", err)
		return exitFailed
	case runNext && s.onError.ignoreExitCode:
		return 0
	default:
		return exit.exitCode
	}
}

func exitForWaitError(err error) stepExit {
	if stopped, ok := errors.AsType[waitInterruptedError](err); ok {
		return exitWithoutCommand(exitSignalled+int(stopped.signal), reasonSkipped)
	}
	if errors.Is(err, errEarlierStepFailed) {
		return exitWithoutCommand(exitFailed, reasonSkipped)
	}
	return exitWithoutCommand(exitFailed, "")
}
