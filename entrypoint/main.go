package main

import (
	"fmt"
	"os"

	"millrace/internal/formats/steplog"
)

// The entrypoint's exit codes. As in Tekton, a command that cannot start gives exitFailed.
const (
	exitFailed    = 1
	exitUsage     = 2
	exitSignalled = 128 // the signal number is added to this code
	exitKilled    = -1  // the command was killed by a signal; the container exits with 255
)

func main() {
	args := hideFlagsFromCmdline()
	if len(args) > 0 {
		switch args[0] {
		case "await":
			os.Exit(runAwait(args[1:]))
		case "init":
			os.Exit(runInstall(args[1:]))
		case "mkdir":
			os.Exit(runMkdir(args[1:]))
		case "sidecar":
			os.Exit(runSupervisor(args[1:]))
		case "results":
			os.Exit(runCollector(args[1:]))
		case "pause": // used by affinity assistant pods
			<-notifySignals()
			return
		}
	}
	os.Exit(runStep(args, notifySignals())) // subscribe first: PID 1 ignores SIGTERM until it has a handler
}

func runStep(args []string, signals <-chan os.Signal) int {
	s, err := parseStepFlags(args)
	if err != nil {
		logf("%v", err)
		// Record the failure, or the later steps would wait until the run times out.
		_ = s.layout.markContainerStarted() // the error is ignored, because the step fails anyway
		return s.recordExit(exitWithoutCommand(exitUsage, ""))
	}
	return s.run(signals)
}

func runInstall(args []string) int {
	if len(args) == 0 || len(args)%2 != 0 {
		logf("usage: entrypoint init SOURCE DESTINATION [SOURCE DESTINATION]...")
		return exitUsage
	}
	for ; len(args) > 0; args = args[2:] {
		if err := installBinary(args[0], args[1]); err != nil {
			logf("copying the entrypoint: %v", err)
			return exitFailed
		}
	}
	return 0
}

// logf writes to the step's log, with a prefix to distinguish it from the command's output.
func logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, steplog.Prefix+format+"\n", args...)
}
