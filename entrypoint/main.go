package main

import (
	"fmt"
	"os"
)

// Exit statuses of the program itself. As in Tekton, a command that cannot start
// gives exitFailed.
const (
	exitFailed    = 1
	exitUsage     = 2
	exitSignalled = 128 // plus the number of the signal that ended a wait
	exitKilled    = -1  // a signal ended the command; as a process status, 255
)

func main() {
	args := hideScript()
	if len(args) > 0 {
		switch args[0] {
		case "init":
			os.Exit(runInstall(args[1:]))
		case "mkdir":
			os.Exit(runMkdir(args[1:]))
		case "sidecar":
			os.Exit(runSupervisor(args[1:]))
		case "results":
			os.Exit(runCollector(args[1:]))
		case "pause": // as an affinity assistant
			<-listen()
			return
		}
	}
	os.Exit(runStep(args))
}

func runStep(args []string) int {
	signals := listen() // first: process 1 without a handler is deaf to SIGTERM
	s, err := parseStep(args)
	if err != nil {
		complainf("%v", err)
		// As far as the flags were read, the later steps learn of it: else they
		// would wait until the run times out.
		_ = s.announceStart() // the step fails anyway
		return s.record(neverRan(exitUsage, ""))
	}
	return s.run(signals)
}

func runInstall(args []string) int {
	if len(args) == 0 || len(args)%2 != 0 {
		complainf("usage: entrypoint init SOURCE DESTINATION [SOURCE DESTINATION]...")
		return exitUsage
	}
	for ; len(args) > 0; args = args[2:] {
		if err := install(args[0], args[1]); err != nil {
			complainf("copying the entrypoint: %v", err)
			return exitFailed
		}
	}
	return 0
}

// runMkdir creates the working directories of the steps.
func runMkdir(dirs []string) int {
	for _, dir := range dirs {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			complainf("creating a working directory: %v", err)
			return exitFailed
		}
	}
	return 0
}

// complainf tells whoever reads the step's log. What the program has to say is
// mixed with what the command says there, hence the prefix.
func complainf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "entrypoint: "+format+"\n", args...)
}
