package main

import (
	"os"
	"os/signal"
	"syscall"
)

// systemdStopSignal is SIGRTMIN+3, the stop signal of images that run systemd.
const systemdStopSignal = syscall.Signal(37)

// notifySignals subscribes to the signals that are forwarded to the command. Subscribing to all 64
// would cost 1 ms of CPU per step, a quarter of the entrypoint's overhead.
func notifySignals() <-chan os.Signal {
	in := make(chan os.Signal, 16)
	signal.Notify(in, syscall.SIGTERM, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGHUP,
		syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGWINCH, syscall.SIGCONT, systemdStopSignal)
	// A closed log pipe must not kill the entrypoint before it writes the post file. Catch SIGPIPE
	// instead of ignoring it, because the command would inherit an ignored signal.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	return in
}

func isTerminatingSignal(sig syscall.Signal) bool {
	return sig != syscall.SIGWINCH && sig != syscall.SIGCONT
}

func signalProcessGroup(pid int, sig syscall.Signal) {
	_ = syscall.Kill(-pid, sig) // fails only if the group has already exited
}

func signalNumber(sig os.Signal) syscall.Signal {
	n, _ := sig.(syscall.Signal)
	return n
}
