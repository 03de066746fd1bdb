package main

import (
	"os"
	"strconv"
	"strings"
	"syscall"

	"millrace/internal/formats/podflag"
)

// makeSharedDir creates dir and its missing parents, and makes them writable by every user, like an emptyDir. It does not change an
// existing directory. It clears the umask instead of calling chmod, because chmod would remove an inherited setgid bit.
func makeSharedDir(dir string) error {
	defer syscall.Umask(syscall.Umask(0))
	return os.MkdirAll(dir, 0o777)
}

// runMkdir runs the init container that creates working directories. Only a prestarted pod passes a flag.
func runMkdir(args []string) int {
	switch {
	case len(args) > 1 && args[0] == podflag.Await:
		if err := awaitContent(args[1], notifySignals()); err != nil {
			logf("%v", err)
			return exitForWaitError(err).exitCode
		}
		args = args[2:]
	case len(args) > 0 && args[0] == podflag.RequireRoot:
		if !overridesPermissions() {
			logf("the task gets an ordinary pod, because this image does not run as root; to prestart it, set runAsUser or runAsNonRoot")
			return exitFailed
		}
		args = args[1:]
	}
	createWorkingDirs(args)
	return 0
}

// overridesPermissions reports whether this process has CAP_DAC_OVERRIDE.
func overridesPermissions() bool {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, _ := strings.Cut(string(status), "CapEff:\t")
	hex, _, _ := strings.Cut(rest, "\n")
	capabilities, _ := strconv.ParseUint(hex, 16, 64) // 0 after any error
	return capabilities&(1<<1) != 0
}

// createWorkingDirs creates the working directories that the current user is allowed to create.
func createWorkingDirs(dirs []string) {
	for _, dir := range dirs {
		if err := makeSharedDir(dir); err != nil {
			logf("cannot create the working directory, so the container runtime will create it: %v", err)
		}
	}
}

// reenterWorkingDir changes to dir again, because an earlier step may have deleted or replaced that directory since the container started.
// If dir cannot be entered, the step's command runs in the old directory.
func reenterWorkingDir(dir string) {
	if dir == "" {
		return
	}
	err := makeSharedDir(dir)
	if err == nil {
		err = os.Chdir(dir)
	}
	if _, unlinked := syscall.Getwd(); err != nil && unlinked != nil {
		logf("an earlier step deleted the working directory, and it cannot be recreated: %v", err)
	}
}
