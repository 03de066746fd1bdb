// Package steplog declares the phrases that the programs in a pod print, and that the controller or the command line reads back.
//
// A pod keeps the programs of the release that created it. To reword a phrase, let its readers accept the old one too.
package steplog

const (
	// Prefix starts each line that the entrypoint itself logs.
	Prefix = "entrypoint: "
	// NotStarting follows Prefix in the line that takes the place of a command's output.
	NotStarting = "not starting "
	// Paused follows Prefix when a failed step waits for millrace run --debug.
	Paused = "paused for debugging"
	// NotPaused is part of the error for a debug request that arrives after the step has resumed.
	NotPaused = "not paused"
	// Retrying starts a transfer's line of the form "retrying in DELAY: CAUSE".
	Retrying = "retrying in "
	// SidecarStopped starts the termination message of a sidecar that the entrypoint has stopped. The exit code follows.
	SidecarStopped = "stopped after the steps with exit code "
)
