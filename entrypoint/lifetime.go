package main

import (
	"os"
	"time"

	"millrace/internal/formats/podflag"
)

// A sidecarLifetime says how long the container of a sidecar's script runs. It is zero for a step.
type sidecarLifetime struct {
	keepAliveAfterSuccess bool          // for a native sidecar: keep running after success until a signal arrives
	minLifetime           time.Duration // for a native sidecar: keep running for at least this long, unless a signal arrives
	replaceProcess        bool          // for a regular (not native) sidecar: replace this process with the command
}

func (l *sidecarLifetime) addFlags(f podflag.Set) {
	f.BoolVar(&l.keepAliveAfterSuccess, podflag.Stay, false, "for native sidecars: after the command succeeds, wait for a stop signal and then exit with 0")
	f.DurationVar(&l.minLifetime, podflag.MinLifetime, 0, "minimum time that the entrypoint keeps running, even if the command exits sooner")
	f.BoolVar(&l.replaceProcess, podflag.Exec, false, "replace this process with the command")
}

func (l *sidecarLifetime) isSidecar() bool {
	return l.keepAliveAfterSuccess || l.minLifetime > 0 || l.replaceProcess
}

// delayExit keeps a native sidecar's container running after its script, which began at started, has exited with status.
func (l *sidecarLifetime) delayExit(started time.Time, status int, signals <-chan os.Signal) {
	switch {
	case l.keepAliveAfterSuccess && status == 0:
		waitForTermination(signals, nil)
	case l.minLifetime > 0:
		waitForTermination(signals, time.After(l.minLifetime-time.Since(started)))
	}
}

// waitForTermination blocks until a terminating signal arrives or the optional timeout fires. A native sidecar waits here after its
// command has finished, because the kubelet would restart the container if it exited.
func waitForTermination(signals <-chan os.Signal, timeout <-chan time.Time) {
	for {
		select {
		case <-timeout:
			return
		case sig := <-signals:
			if isTerminatingSignal(signalNumber(sig)) {
				return
			}
		}
	}
}
