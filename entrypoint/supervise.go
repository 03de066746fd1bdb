package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"
)

// exitStartError is what container runtimes report for a command that cannot start.
const exitStartError = 128

// A sidecarSupervisor runs a sidecar's command and stops it after the last step. It then exits with
// 0, so that the pod can succeed, and reports the command's exit code in the termination message.
// If the command exits earlier, the container exits with the command's code. It can also mask the command's log.
type sidecarSupervisor struct {
	lastPostFile    string // empty if the kubelet stops the sidecar
	maskArgs        []string
	terminationPath string
	stopSignal      int
	gracePeriod     time.Duration
	command         []string
}

func parseSupervisorFlags(args []string) (sidecarSupervisor, error) {
	var s sidecarSupervisor
	f := flag.NewFlagSet("sidecar", flag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.StringVar(&s.lastPostFile, "stop_file", "", "stop the command when this `file` exists, with or without .err")
	f.StringVar(&s.terminationPath, "termination_path", "/dev/termination-log", "`file` for the termination message")
	f.IntVar(&s.stopSignal, "stop_signal", int(syscall.SIGTERM), "`number` of the signal that stops the command")
	f.Func("mask", "mask secrets in the log, with this `argument` for the program mask; may be repeated", repeatedFlag(&s.maskArgs))
	f.DurationVar(&s.gracePeriod, "grace", 30*time.Second, "how long to wait before killing the command")
	if err := f.Parse(args); err != nil {
		return s, err
	}
	if s.command = f.Args(); len(s.command) == 0 || s.lastPostFile == "" && s.maskArgs == nil {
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
	if s.maskArgs != nil {
		filter, err := startLogFilter(s.maskArgs)
		if err != nil {
			logf("not starting the sidecar: %v", err)
			return exitStartError
		}
		defer filter.stop(nil)
	}
	pid, err := s.start()
	if err != nil {
		logf("not starting %s: %v", s.command[0], err)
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

// start starts the command in this process's group, so that it can use the container's terminal.
func (s sidecarSupervisor) start() (int, error) {
	path, err := lookPath(s.command[0], os.Getenv("PATH"))
	if err != nil {
		return 0, err
	}
	pid, err := syscall.ForkExec(path, s.command, &syscall.ProcAttr{Env: os.Environ(), Files: []uintptr{0, 1, 2}})
	if err != nil {
		return 0, explainExecError(path, err)
	}
	return pid, nil
}

// wait forwards signals until the command exits. stopped is true if the steps finished first.
func (s sidecarSupervisor) wait(pid int, signals <-chan os.Signal) (code int, stopped bool) {
	exited := make(chan syscall.WaitStatus, 1)
	go func() { exited <- waitAndReapOrphans(pid) }()
	finished := make(chan error, 1)
	if s.lastPostFile != "" {
		steps := resultCollector{waitFiles: []string{s.lastPostFile}}
		go func() { finished <- waitForFiles(steps.waitFiles, steps.stepsFinished, nil) }()
	}
	var killTimer <-chan time.Time
	for {
		// Ignore Kill errors. Kill fails only if the command has exited, which the loop then
		// handles.
		select {
		case sig := <-signals:
			_ = syscall.Kill(pid, signalNumber(sig))
		case err := <-finished:
			if err != nil {
				logf("stopping the sidecar, because waiting for the steps failed: %v", err)
			}
			stopped, killTimer = err == nil, time.After(s.gracePeriod)
			_ = syscall.Kill(pid, syscall.Signal(s.stopSignal))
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

// reportExitCode puts the exit code in front of the command's own termination message. The
// controller parses that line.
func (s sidecarSupervisor) reportExitCode(code int) error {
	line := fmt.Sprintf("stopped after the steps with exit code %d\n", code)
	message, _ := readRegularFile(s.terminationPath, maxKubernetesObjectBytes) // most commands write no message
	message = message[max(0, len(message)+len(line)-maxMessageBytes):]         // the kubelet keeps only the end of a longer file
	return os.WriteFile(s.terminationPath, append([]byte(line), message...), 0o666)
}
