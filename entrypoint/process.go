package main

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"millrace/internal/formats/podflag"
)

// A process runs the step's command.
type process struct {
	command    []string      // the executable and its arguments; never empty
	timeout    time.Duration // 0 disables the timeout
	hermetic   bool          // see isHermetic
	cgroupRoot string        // where the cgroups are mounted; empty turns the measuring of usage off
	output     outputCopies
	lifetime   sidecarLifetime
}

func (p *process) addFlags(f podflag.Set) {
	p.output.addFlags(f)
	p.lifetime.addFlags(f)
	f.DurationVar(&p.timeout, podflag.Timeout, 0, "how long the command may run")
	f.BoolVar(&p.hermetic, podflag.Hermetic, false, "run the command without a network")
	f.StringVar(&p.cgroupRoot, podflag.CgroupDir, "/sys/fs/cgroup", "`directory` of the cgroups; if it is empty, the step's usage is not measured")
}

// execute runs the command to completion in a new process group. It avoids os/exec, whose Wait
// would race with PID 1's reaping of orphans.
func (p *process) execute(path string, signals <-chan os.Signal) (stepExit, error) {
	if p.lifetime.replaceProcess {
		return stepExit{}, explainExecError(path, syscall.Exec(path, p.command, os.Environ()))
	}
	out, err := p.output.open()
	if err != nil {
		return stepExit{}, err
	}
	stopMeasuring := p.startMeasuring()
	pid, err := p.spawn(path, out.childFDs())
	out.closeWriteEnds()
	if err != nil {
		return stepExit{}, err // the goroutines that copy output need no cleanup, because the process is about to exit
	}
	exit := p.waitForCommand(pid, signals)
	exit.usage = stopMeasuring()
	if exit.commandExited() && !exit.signalled {
		exit.signalled = out.awaitClosed(p.output.gracePeriod, signals)
	}
	if err := out.finishCopy(); err != nil {
		return stepExit{}, err
	}
	return exit, nil
}

// waitForCommand forwards signals and enforces the timeout until the command exits.
func (p *process) waitForCommand(pid int, signals <-chan os.Signal) stepExit {
	exited := make(chan syscall.WaitStatus, 1)
	go func() { exited <- waitAndReapOrphans(pid) }()

	var timeout <-chan time.Time
	if p.timeout > 0 {
		timer := time.NewTimer(p.timeout)
		defer timer.Stop()
		timeout = timer.C
	}
	timedOut, signalled := false, false
	for {
		select {
		case sig := <-signals:
			signalled = true
			signalProcessGroup(pid, signalNumber(sig))
		case <-timeout:
			timedOut = true
			logf("%s ran longer than its timeout of %v, killing it", p.command[0], p.timeout)
			signalProcessGroup(pid, syscall.SIGKILL)
			_ = syscall.Kill(pid, syscall.SIGKILL) // the command may have left its process group
		case status := <-exited:
			if timedOut {
				return stepExit{commandRan: true, exitCode: exitFailed, reason: reasonTimeoutExceeded}
			}
			return stepExit{commandRan: true, exitCode: exitCode(status), signalled: signalled}
		}
	}
}

// waitAndReapOrphans waits for pid to exit, and reaps any orphans that exit first.
func waitAndReapOrphans(pid int) syscall.WaitStatus {
	for {
		var status syscall.WaitStatus
		exitedPID, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case err == syscall.EINTR:
		case err != nil: // unreachable: nothing else waits for children
			panic(fmt.Sprintf("waiting for process %d: %v", pid, err))
		case exitedPID == pid:
			return status
		}
	}
}

func exitCode(status syscall.WaitStatus) int {
	if status.Signaled() {
		return exitKilled
	}
	return status.ExitStatus()
}

// commandFor adapts an image's command to a CPU architecture. For example, on arm64, the archWords "arm64=/bin/app" and "arm64=-v"
// replace the first n elements of command with "/bin/app" and "-v". If no entry matches the architecture, command is unchanged.
func commandFor(architecture string, command, archWords []string, n uint) []string {
	var own []string
	for _, entry := range archWords {
		if word, ok := strings.CutPrefix(entry, architecture+"="); ok {
			own = append(own, word)
		}
	}
	if own == nil {
		return command
	}
	return append(own, command[min(n, uint(len(command))):]...)
}
