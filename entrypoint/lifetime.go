package main

import (
	"os"
	"time"
)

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
