// Package cgroup finds a pod's processes on its node, so that a test can kill one without
// matching other processes of the same name.
package cgroup

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// root is where the kernel's cgroups are mounted.
const root = "/sys/fs/cgroup"

// Find returns the PIDs of the processes that run one of the named programs in the given pod. An empty result is
// not an error, because the container may be restarting.
func Find(uid string, programs ...string) ([]int, error) {
	pids, err := processes(root, uid)
	if err != nil {
		return nil, err
	}
	var found []int
	for pid := range pids {
		if exe, err := os.Readlink("/proc/" + strconv.Itoa(pid) + "/exe"); err == nil && slices.Contains(programs, filepath.Base(exe)) {
			found = append(found, pid)
		}
	}
	return found, nil
}

// processes returns the PIDs in a pod's cgroups, for cgroup v1 and v2. The systemd driver writes the UID with
// underscores instead of hyphens. The result is a set because v1 lists a process in every hierarchy.
func processes(root, uid string) (map[int]bool, error) {
	pids := map[int]bool{}
	spellings := []string{uid, strings.ReplaceAll(uid, "-", "_")}
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // the cgroup was removed during the walk
		}
		if err != nil || d.Name() != "cgroup.procs" {
			return err
		}
		if !strings.Contains(path, spellings[0]) && !strings.Contains(path, spellings[1]) {
			return nil
		}
		text, _ := os.ReadFile(path) //nolint:gosec // cgroupfs has no user-created symlinks, and a removed cgroup counts as empty
		for field := range strings.FieldsSeq(string(text)) {
			if pid, err := strconv.Atoi(field); err == nil {
				pids[pid] = true
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("look for the processes of pod %s: %w", uid, err)
	}
	return pids, nil
}
