package main

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

// spawn starts the command in its own process group. A hermetic command gets an empty network
// namespace. That is created inside a user namespace, so no capability is needed.
func (p *process) spawn(path string, files []uintptr) (int, error) {
	sys := &syscall.SysProcAttr{Setpgid: true}
	attr := &syscall.ProcAttr{Env: os.Environ(), Files: files, Sys: sys}
	if !p.isHermetic() {
		pid, err := syscall.ForkExec(path, p.command, attr)
		if err != nil {
			return 0, explainExecError(path, err)
		}
		return pid, nil
	}
	sys.Cloneflags = syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET | syscall.CLONE_NEWNS
	sys.UidMappings, sys.GidMappings = identityIDMap("/proc/self/uid_map", os.Geteuid()), identityIDMap("/proc/self/gid_map", os.Getegid())
	sys.GidMappingsEnableSetgroups = true
	pid, err := syscall.ForkExec(path, p.command, attr)
	if errors.Is(err, syscall.EPERM) { // without CAP_SETUID, a process may map only its own IDs
		sys.UidMappings, sys.GidMappings = singleIDMap(os.Geteuid()), singleIDMap(os.Getegid())
		sys.GidMappingsEnableSetgroups = false
		pid, err = syscall.ForkExec(path, p.command, attr)
	}
	if err != nil {
		return 0, fmt.Errorf("%w (in hermetic mode, %s)", explainExecError(path, err), hermeticRequirement())
	}
	return pid, nil
}

// hermeticRequirement names what the step probably lacks. Linux maps user 0 into a user namespace only with CAP_SETFCAP, which CRI-O omits by default.
func hermeticRequirement() string {
	const capSetfcap = 31
	if has, _, _ := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_CAPBSET_READ, capSetfcap, 0); has == 0 && os.Geteuid() == 0 {
		return "a step that runs as root needs the capability SETFCAP; add it to securityContext.capabilities, or set runAsUser"
	}
	return "the node and the seccomp profile must allow user namespaces"
}

func singleIDMap(id int) []syscall.SysProcIDMap {
	return []syscall.SysProcIDMap{{ContainerID: id, HostID: id, Size: 1}}
}

// identityIDMap maps every ID of the container's user namespace to itself.
func identityIDMap(mapFile string, ownID int) []syscall.SysProcIDMap {
	raw, err := os.ReadFile(mapFile)
	if err != nil {
		return singleIDMap(ownID)
	}
	var ranges []syscall.SysProcIDMap
	for line := range strings.Lines(string(raw)) {
		fields := strings.Fields(line) // the first ID inside, the first ID outside and the size; fmt.Sscan would add 30 KB to the binary
		if len(fields) != 3 {
			return singleIDMap(ownID)
		}
		first, firstErr := strconv.Atoi(fields[0])
		size, sizeErr := strconv.Atoi(fields[2])
		if firstErr != nil || sizeErr != nil {
			return singleIDMap(ownID)
		}
		ranges = append(ranges, syscall.SysProcIDMap{ContainerID: first, HostID: first, Size: size})
	}
	return ranges
}

// isHermetic reports whether the command runs without a network. As in Tekton, a step can also ask for that by setting TEKTON_HERMETIC=1.
func (p *process) isHermetic() bool {
	return p.hermetic || !p.lifetime.keepAliveAfterSuccess && os.Getenv("TEKTON_HERMETIC") == "1"
}
