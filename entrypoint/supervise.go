package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
	"millrace/internal/formats/steplog"
)

// exitStartError is what container runtimes report for a command that cannot start.
const exitStartError = 128

// A sidecarSupervisor runs a sidecar's command and stops it after the last step. It then exits with
// 0, so that the pod can succeed, and reports the command's exit code in the termination message.
// If the command exits earlier, the container exits with the command's code. It can also mask the command's log.
type sidecarSupervisor struct {
	stopFile        string // empty if the kubelet stops the sidecar
	control         string // set if another container stops the sidecar; see runControlled
	native          bool
	maskArgs        []string
	terminationPath string
	stopSignal      int
	preStop         []string
	preStopSleep    time.Duration
	gracePeriod     time.Duration
	command         []string
}

func parseSupervisorFlags(args []string) (sidecarSupervisor, error) {
	var s sidecarSupervisor
	f := podflag.NewSet("sidecar")
	f.SetOutput(io.Discard)
	f.StringVar(&s.stopFile, podflag.StopFile, "", "stop the command when this `file` exists, with or without .err")
	f.StringVar(&s.control, podflag.Control, "", "`prefix` of the files with which another container stops the command")
	f.BoolVar(&s.native, podflag.Stay, false, "with -control: keep the container running after the command is stopped")
	f.StringVar(&s.terminationPath, podflag.TerminationPath, "/dev/termination-log", "`file` for the termination message")
	f.IntVar(&s.stopSignal, podflag.StopSignal, int(syscall.SIGTERM), "`number` of the signal that stops the command")
	f.Func(podflag.PreStop, "a `word` of the command to run before the stop signal; may be repeated", repeatedFlag(&s.preStop))
	f.DurationVar(&s.preStopSleep, podflag.PreStopSleep, 0, "how long to wait before the stop signal")
	f.Func(podflag.Mask, "mask secrets in the log, with this `argument` for the program mask; may be repeated", repeatedFlag(&s.maskArgs))
	f.DurationVar(&s.gracePeriod, podflag.Grace, 30*time.Second, "how long to wait before killing the command")
	if err := f.Parse(args); err != nil {
		return s, err
	}
	if s.control != "" {
		s.stopFile = s.control + ".stop"
	}
	if s.command = f.Args(); len(s.command) == 0 || s.stopFile == "" && s.maskArgs == nil {
		return s, errors.New("usage: entrypoint sidecar -stop_file FILE [flags] -- COMMAND [arguments]")
	}
	return s, nil
}

func runSupervisor(args []string) int {
	signals := notifySignals()
	s, err := parseSupervisorFlags(args)
	if err != nil {
		logf("%v", err)
		return exitUsage
	}
	if s.control != "" {
		return s.runControlled(signals)
	}
	return s.run(signals)
}

// runControlled runs a sidecar that can write to a registry workspace. The container that pushes the workspace creates the file
// .stop, and later .kill. It then waits for the lock on the file .lock, which is free when the sidecar can write no more.
func (s sidecarSupervisor) runControlled(signals <-chan os.Signal) (code int) {
	lock, err := syscall.Open(s.control+".lock", syscall.O_RDONLY|syscall.O_CREAT|syscall.O_CLOEXEC, 0o644)
	if err == nil {
		err = errors.Join(syscall.Fchmod(lock, 0o644), syscall.Flock(lock, syscall.LOCK_EX))
	}
	if err != nil {
		logf(steplog.NotStarting+"the sidecar: %v", err)
		return exitStartError
	}
	// Check only while holding the lock. A container that starts or restarts this late must not write during the push.
	if syscall.Access(s.stopFile, 0) != nil {
		code = s.run(signals)
	}
	if os.Getpid() == 1 {
		_ = syscall.Kill(-1, syscall.SIGKILL) // fails if the command has left no process
	}
	if s.native && syscall.Access(s.stopFile, 0) == nil { // the kubelet would restart the container
		_ = syscall.Close(lock)
		waitForTermination(signals, nil)
	}
	return code
}

// run runs the command, and returns the container's exit code.
func (s sidecarSupervisor) run(signals <-chan os.Signal) int {
	if s.maskArgs != nil {
		filter, err := startLogFilter(s.maskArgs)
		if err != nil {
			logf(steplog.NotStarting+"the sidecar: %v", err)
			return exitStartError
		}
		defer filter.stop(nil, 0)
	}
	pid, err := startInThisGroup(s.command)
	if err != nil {
		logf(steplog.NotStarting+"%s: %v", s.command[0], err)
		return exitStartError
	}
	code, stopped := s.wait(pid, signals)
	if !stopped {
		return code
	}
	if err := s.reportExitCode(code); err != nil {
		logf("reporting the sidecar's exit code: %v", err)
		return code
	}
	return 0
}

// startInThisGroup starts a command in this process's group, so that it can use the container's terminal.
func startInThisGroup(command []string) (int, error) {
	path, err := lookPath(command[0], os.Getenv("PATH"))
	if err != nil {
		return 0, err
	}
	pid, err := syscall.ForkExec(path, command, &syscall.ProcAttr{Env: os.Environ(), Files: []uintptr{0, 1, 2}})
	if err != nil {
		return 0, explainExecError(path, err)
	}
	return pid, nil
}

// wait forwards signals until the command exits. stopped is true if the steps finished first.
func (s sidecarSupervisor) wait(pid int, signals <-chan os.Signal) (code int, stopped bool) {
	exited := make(chan syscall.WaitStatus, 1)
	go func() { exited <- waitAndReapOrphans(pid) }()
	finished := whenCreated(s.stopFile)
	var killOrder <-chan error
	var killTimer <-chan time.Time
	stopping := false // many programs exit without cleanup on a second stop signal
	send := func(sig syscall.Signal) {
		if int(sig) != s.stopSignal {
			_ = syscall.Kill(pid, sig)
		} else if !stopping {
			stopping = true
			go s.stop(pid)
		}
	}
	for {
		// Ignore Kill errors. Kill fails only if the command has exited, which the loop then
		// handles.
		select {
		case sig := <-signals:
			send(signalNumber(sig))
		case err := <-finished:
			if err != nil {
				logf("stopping the sidecar, because waiting for the steps failed: %v", err)
			}
			stopped, killTimer = err == nil, time.After(s.gracePeriod)
			if s.control != "" {
				killOrder = whenCreated(s.control + ".kill")
			}
			send(syscall.Signal(s.stopSignal))
		case <-killOrder: //nolint:errcheck // the file exists, or waiting for it has failed; both end the sidecar
			_ = syscall.Kill(pid, syscall.SIGKILL)
		case <-killTimer:
			_ = syscall.Kill(pid, syscall.SIGKILL)
		case status := <-exited:
			if status.Signaled() {
				return exitSignalled + int(status.Signal()), stopped
			}
			return status.ExitStatus(), stopped
		}
	}
}

// stop runs the preStop hook, and then sends the stop signal. As with the kubelet, a hook that fails does not prevent the signal.
func (s sidecarSupervisor) stop(pid int) {
	time.Sleep(s.preStopSleep) //nolint:forbidigo // this goroutine ends with the process
	if len(s.preStop) > 0 {
		hook, err := startInThisGroup(s.preStop)
		if err != nil {
			logf("not running the preStop hook: %v", err)
		}
		for err == nil && syscall.Kill(hook, 0) == nil { // waitAndReapOrphans reaps it
			time.Sleep(10 * time.Millisecond) //nolint:forbidigo // this goroutine ends with the process
		}
	}
	_ = syscall.Kill(pid, syscall.Signal(s.stopSignal))
}

// whenCreated returns a channel that receives once file exists, with or without ".err". It never receives if file is empty.
func whenCreated(file string) <-chan error {
	created := make(chan error, 1)
	if file != "" {
		c := resultCollector{waitFiles: []string{file}}
		go func() { created <- waitForFiles(c.waitFiles, c.stepsFinished, nil) }()
	}
	return created
}

// reportExitCode puts the exit code in front of the command's own termination message. The
// controller parses that line.
func (s sidecarSupervisor) reportExitCode(code int) error {
	line := fmt.Sprintf("%s%d\n", steplog.SidecarStopped, code)
	message, _ := readRegularFile(s.terminationPath, maxKubernetesObjectBytes) // most commands write no message
	message = message[max(0, len(message)+len(line)-maxMessageBytes):]         // the kubelet keeps only the end of a longer file
	return os.WriteFile(s.terminationPath, append([]byte(line), message...), 0o666)
}
