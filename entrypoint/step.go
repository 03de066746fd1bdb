package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// Values of the entry "Reason" in the termination message.
const (
	reasonSkipped         = "Skipped"
	reasonTimeoutExceeded = "TimeoutExceeded"
	reasonPostFileFailed  = "NextStepNotTold"
)

// A stepRunner runs one Tekton step, as configured by the entrypoint's flags.
type stepRunner struct {
	podLayout
	index    int    // the step's position in stepContainers
	linksDir string // writable mount of this container's /tekton/steps

	waitFiles      []string // files that must all exist before the command starts
	waitForContent bool     // also wait until waitFiles are not empty
	holdLock       bool     // hold a lock on the file "started", so that other containers can tell whether this step is alive
	postFile       string   // written when the step finishes; with ".err" appended, later steps are skipped

	terminationPath       string
	metadataDir           string // holds this step's exitCode and results/
	resultsDir            string
	resultNames           []string          // names of files in resultsDir
	stepResultNames       []string          // names of files in metadataDir/results
	optionalResultNames   []string          // step results that the termination message may leave out
	laterResultNames      []string          // task results whose files a later step names
	workspaceDirs         []string          // directories that a result may link into
	inheritedResultValues map[string]string // task results that earlier steps reported
	postponedResults      []sizedResult     // task results that earlier steps had no room for
	symlinkedResultValues map[string]string // values of symlinked task results, read before the command starts

	continueOnError    bool          // the next step runs after the command fails
	continueInDebug    bool          // like continueOnError, for a step with breakpoints
	ignoreExitCode     bool          // exit with 0 even if the command fails
	timeout            time.Duration // 0 disables the timeout
	compressionEnabled bool          // compress an oversized termination message
	// maxOverflowBytes is the size limit of a termination message that does not fit in maxMessageBytes. Such a message is compressed.
	// If it still does not fit, it is printed to the log instead.
	maxOverflowBytes  int
	resultsInSidecar  bool   // the results sidecar logs the results, so the termination message omits them
	maxMessageBytes   int    // termination message limit, in bytes
	stdoutPath        string // receives a copy of stdout
	stderrPath        string
	outputGracePeriod time.Duration // how long to wait for output from background processes

	marker          string           // the MARKER in $(MARKER=REFERENCE), the syntax for a reference to an earlier step's output
	markedEnv       []string         // names of the environment variables that may contain references to earlier steps' output
	whenExpressions []whenExpression // the step is skipped unless all of these expressions are true

	artifactsEnabled bool
	hermetic         bool
	debugDir         string // directory for debug scripts; empty disables breakpoints
	pauseBeforeStep  bool
	pauseDir         string // if set, a failed step pauses for millrace run --debug

	checkedDirs []string // NAME=DIRECTORY, for checkWrites

	repositoryDir string   // the repositories that millrace run has uploaded; see package redirect
	cgroupRoot    string   // where the cgroups are mounted
	maskArgs      []string // the arguments of the log filter; nil turns masking off

	caches    []string // the build caches that concern a tool, as NAME=DIRECTORY
	cacheRoot string   // holds the directories that Millrace has chosen for them

	credentials           credentialConfig
	lastingDirs           []string      // mount paths of the volumes that outlive the pod, other than workspaces
	keepAliveAfterSuccess bool          // for a native sidecar: keep running after success until a signal arrives
	minLifetime           time.Duration // for a native sidecar: keep running for at least this long, unless a signal arrives
	replaceProcess        bool          // for a regular (not native) sidecar: replace this process with the command

	script     resultTemplate // written to scriptFile just before the command runs
	scriptFile string
	workingDir string   // the directory in which the container started
	command    []string // the executable and its arguments; never empty
}

// A stepExit describes how a step finished.
type stepExit struct {
	startedAt     time.Time // when the command started or, if it never did, when the step finished
	commandRan    bool      // the command ran, so results may exist
	exitCode      int       // the command's exit code, or the entrypoint's own code if the command did not exit
	reason        string    // set if the step was skipped, timed out or could not write its post file
	skippedByWhen bool      // a when expression was false; the next step still runs

	fetched   bool   // git has asked for the commit of millrace run
	writes    string // the result of checkWrites
	usage     string // the result of measureUsage
	signalled bool   // the container received a signal while the command ran

	unusedCaches []string // the result of useCaches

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
func (s stepRunner) run(signals <-chan os.Signal) int {
	s.workingDir, _ = syscall.Getwd() // read it before waiting, because an earlier step may delete the directory; empty on error
	filter, err := s.startMasking(signals)
	if err != nil {
		logf("not starting the step: %v", err) // the command may contain a secret
		if err = errors.Join(err, s.markContainerStarted()); !errors.As(err, new(waitInterruptedError)) {
			err = errors.Join(err, s.waitUntilRunnable(signals)) // fail only after the earlier steps
		}
		return s.recordExit(exitForWaitError(err))
	}
	if err := errors.Join(s.setUpCredentials(), s.redirectGit(), s.markContainerStarted(), s.waitUntilRunnable(signals)); err != nil {
		logf("not starting %s: %v", s.command[0], err)
		return s.recordExit(s.stopMasking(filter, 0, exitForWaitError(err)))
	}
	s.inheritedResultValues, s.postponedResults = s.readInheritedResults()
	s.symlinkedResultValues = s.readLinkedResults()
	earliestExit := time.Now().Add(s.minLifetime)
	started := time.Now().Unix()
	exit := s.stopMasking(filter, started, s.runWithBreakpoints(signals))
	exit.fetched = s.hasFetched()
	status := s.recordExit(exit)
	switch {
	case s.keepAliveAfterSuccess && status == 0 && !exit.signalled:
		waitForTermination(signals, nil)
	case s.minLifetime > 0 && !exit.signalled:
		waitForTermination(signals, time.After(time.Until(earliestExit)))
	}
	return status
}

func (s *stepRunner) prepareAndExecute(signals <-chan os.Signal) (stepExit, error) {
	switch shouldRun, err := s.substituteResults(); {
	case err != nil:
		return stepExit{}, err
	case !shouldRun:
		logf("step skipped: a when expression is false")
		return stepExit{reason: reasonSkipped, skippedByWhen: true}, nil
	}
	if err := s.createStepFiles(); err != nil {
		return stepExit{}, err
	}
	reenterWorkingDir(s.workingDir)
	path, err := lookPath(s.command[0], os.Getenv("PATH"))
	if err != nil {
		return stepExit{}, err
	}
	shareCaches, unusedCaches, err := s.useCaches()
	if err != nil {
		return stepExit{}, err
	}
	defer shareCaches()
	exit, err := s.execute(path, signals)
	exit.unusedCaches = unusedCaches
	return exit, err
}

// createStepFiles creates the step's directories and script. It runs after the earlier steps have
// finished, so they cannot tamper with these paths.
func (s *stepRunner) createStepFiles() error {
	if s.metadataDir != "" {
		if err := makeDir(s.metadataDir); err != nil {
			return err
		}
		if err := s.createOutputDirs(); err != nil {
			return err
		}
	}
	if s.scriptFile == "" {
		return nil
	}
	if s.keepAliveAfterSuccess || s.minLifetime > 0 || s.replaceProcess { // a restarted sidecar must remove the script from its previous run
		if err := os.Remove(s.scriptFile); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return writeNewFile(s.scriptFile, s.scriptText(), 0o755)
}

// recordExit writes the termination message, the exit code and, last, the post file that starts the
// next step. It returns the container's exit code.
func (s *stepRunner) recordExit(exit stepExit) int {
	runNext := s.allowsNextStep(exit)
	exit.writes = s.checkWrites(exit.exitCode)
	err := s.writeMessage(exit)
	// An unreadable result file fails the step. The step's onError setting decides whether the next step runs, as it does after a failed command.
	_, unreadable := errors.AsType[unreadableResultError](err)
	unreadable = unreadable && s.continueOnError
	if (err == nil || unreadable) && (exit.commandExited() || exit.skippedByWhen) && s.metadataDir != "" {
		err = errors.Join(err, overwriteFile(filepath.Join(s.metadataDir, "exitCode"), strconv.Itoa(exit.exitCode)))
	}
	if postErr := s.writePostFile(runNext && (err == nil || unreadable) || s.continuesAfterFailureInDebug(exit)); postErr != nil {
		err = errors.Join(err, fmt.Errorf("writing the file that starts the next step: %w", postErr))
		// Try to write the post file with the ".err" suffix. If that fails too, the next step would
		// wait forever, so report a reason that makes the controller stop the pod.
		if s.writePostFile(false) != nil {
			exit.reason = reasonPostFileFailed
			err = errors.Join(err, s.writeMessage(exit))
		}
	}
	switch {
	case err != nil:
		logf("%v", err)
		return exitFailed
	case runNext && s.ignoreExitCode:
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
