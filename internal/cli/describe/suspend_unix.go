//go:build unix

package describe

import (
	"os"
	"os/signal"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// leaveOnSuspend handles Ctrl-Z by switching the terminal back to its main screen before suspending the process. Calling stop removes the handler.
func (d *display) leaveOnSuspend() (stop func()) {
	// Without a job-control shell, as under ssh -t, the kernel ignores Ctrl-Z and nothing would continue the process.
	if session, err := unix.Getsid(0); err != nil || session == syscall.Getpgrp() {
		return func() {}
	}
	suspended, continued := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(suspended, syscall.SIGTSTP)
	var wg sync.WaitGroup
	wg.Go(func() {
		for range suspended {
			d.mu.Lock()            // SIGSTOP is asynchronous, so block draw until the process continues
			_, _ = d.leaveLocked() // the next draw reports a broken terminal
			signal.Notify(continued, syscall.SIGCONT)
			if syscall.Kill(os.Getpid(), syscall.SIGSTOP) == nil {
				<-continued
			}
			signal.Stop(continued)
			d.mu.Unlock()
		}
	})
	return func() {
		signal.Stop(suspended)
		close(suspended)
		wg.Wait()
	}
}
