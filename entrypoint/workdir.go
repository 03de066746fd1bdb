package main

import (
	"os"
	"syscall"
)

// makeSharedDir creates dir and its missing parents, and makes them writable by every user, like an emptyDir. It does not change an
// existing directory. It clears the umask instead of calling chmod, because chmod would remove an inherited setgid bit.
func makeSharedDir(dir string) error {
	defer syscall.Umask(syscall.Umask(0))
	return os.MkdirAll(dir, 0o777)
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
