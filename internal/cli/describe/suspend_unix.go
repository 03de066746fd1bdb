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
	// Install the handler only under a shell with job control. Elsewhere, as under ssh -t, nothing would resume the suspended process.
	if session, err := unix.Getsid(0); err != nil || session == syscall.Getpgrp() {
		return func() {}
	}
	suspended, continued := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(suspended, syscall.SIGTSTP)
	var wg sync.WaitGroup
	wg.Go(func() {
		for range suspended {
			d.mu.Lock()            // hold the lock until SIGCONT: SIGSTOP is asynchronous, so d.draw could run before the process stops
			_, _ = d.leaveLocked() // if the terminal is broken, the next d.draw returns the error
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
