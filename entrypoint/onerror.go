package main

// An errorPolicy says what follows if the command fails. The zero value stops the task.
type errorPolicy struct {
	continueOnError bool // the next step runs after the command fails
	continueInDebug bool // like continueOnError, for a step with breakpoints
	ignoreExitCode  bool // exit with 0 even if the command fails
}

// newErrorPolicy returns the policy for a value of -on_error.
func newErrorPolicy(onError string, hasBreakpoints bool) errorPolicy {
	continues := onError == "continue" || onError == "continueAndFail"
	if hasBreakpoints { // the user decides at the breakpoint whether the step has failed
		return errorPolicy{continueInDebug: continues}
	}
	return errorPolicy{continueOnError: continues, ignoreExitCode: onError == "continue"}
}

// allowsNextStep reports whether the command's outcome lets the next step run.
func (p errorPolicy) allowsNextStep(exit stepExit) bool {
	if exit.skippedByWhen {
		return true
	}
	return exit.commandExited() && (exit.exitCode == 0 || p.continueOnError)
}

// continuesAfterFailureInDebug reports whether the next step runs after a step with breakpoints has failed. That takes an onError
// that continues, as without breakpoints. Tekton always runs the next step, which could deploy what has failed its tests.
func (p errorPolicy) continuesAfterFailureInDebug(exit stepExit) bool {
	return p.continueInDebug && !exit.signalled && exit.reason == ""
}
