package main

// allowsNextStep reports whether the command's outcome lets the next step run.
func (s *stepRunner) allowsNextStep(exit stepExit) bool {
	return exit.skippedByWhen || exit.commandExited() && (exit.exitCode == 0 || s.continueOnError)
}

// continuesAfterFailureInDebug reports whether the next step runs after a step with breakpoints has failed. That takes an onError
// that continues, as without breakpoints. Tekton always runs the next step, which could deploy what has failed its tests.
func (s *stepRunner) continuesAfterFailureInDebug(exit stepExit) bool {
	return s.continueInDebug && !exit.signalled && exit.reason == ""
}
