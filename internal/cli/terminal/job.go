package terminal

import (
	"os"
	"os/signal"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"
)

// InBackground reports whether the process is a background job of the terminal. Such a job must not draw on the terminal or read from it.
func InBackground(terminal *os.File) bool {
	group, err := unix.IoctlGetInt(int(terminal.Fd()), unix.TIOCGPGRP)
	return err == nil && group != syscall.Getpgrp()
}

// OnSuspend makes Ctrl-Z call hide before it stops the process. It holds screen from then until the process is resumed, because SIGSTOP
// is asynchronous. Ctrl-Z has no effect after stop.
func OnSuspend(screen sync.Locker, hide func()) (stop func()) {
	suspended, continued := make(chan os.Signal, 1), make(chan os.Signal, 1)
	// Without a shell with job control, as under ssh -t, nothing would resume a suspended process.
	if session, err := unix.Getsid(0); err == nil && session != syscall.Getpgrp() && !signal.Ignored(syscall.SIGTSTP) {
		signal.Notify(suspended, syscall.SIGTSTP)
	}
	var handler sync.WaitGroup
	handler.Go(func() {
		for range suspended {
			screen.Lock()
			hide()
			signal.Notify(continued, syscall.SIGCONT)
			if syscall.Kill(os.Getpid(), syscall.SIGSTOP) == nil {
				<-continued
			}
			signal.Stop(continued)
			screen.Unlock()
		}
	})
	return func() {
		signal.Stop(suspended)
		close(suspended)
		handler.Wait()
	}
}
