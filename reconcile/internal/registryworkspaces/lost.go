package registryworkspaces

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
)

// Author returns the name of a TaskRun for messages. It starts with the pipeline task's name, if there is one.
func Author(run *crds.TaskRun) string {
	if task := run.Labels["tekton.dev/pipelineTask"]; task != "" {
		return task + " (" + run.Name + ")"
	}
	return run.Name
}

// maxCauseBytes keeps the annotations of later tasks small.
const maxCauseBytes = 400

// Lose describes the changes that a task did not push. writable holds the paths that the task could change.
func Lose(task, cause string, registry crds.RegistryWorkspaces, writable Paths) (lost []crds.LostFiles) {
	if cause, _, _ = strings.Cut(cause, "\n"); len(cause) > maxCauseBytes {
		cause = strings.ToValidUTF8(cause[:maxCauseBytes], "") + " (and more)"
	}
	for _, w := range registry.Workspaces {
		if paths := slices.Compact(slices.Sorted(slices.Values(writable[w.Name]))); len(paths) > 0 {
			lost = append(lost, crds.LostFiles{Workspace: w.Name, Paths: paths, Task: task, Cause: cause})
		}
	}
	return lost
}

// maxLosses is how many losses Compact keeps with their exact paths. Each further loss counts as affecting its whole workspace.
const maxLosses = 64

// Compact drops each loss whose paths are all inside those of an earlier loss. The losses of a large matrix then fit
// into an annotation.
func Compact(all []crds.LostFiles) (kept []crds.LostFiles) {
	for _, lost := range all {
		if slices.ContainsFunc(kept, func(earlier crds.LostFiles) bool { return covers(earlier, lost) }) {
			continue
		}
		if len(kept) >= maxLosses {
			lost.Paths = []string{"/"}
		}
		kept = append(kept, lost)
	}
	return kept
}

func covers(outer, inner crds.LostFiles) bool {
	return outer.Workspace == inner.Workspace && !slices.ContainsFunc(inner.Paths, func(name string) bool {
		return !slices.ContainsFunc(outer.Paths, func(dir string) bool { return contains(dir, name) })
	})
}

func contains(dir, name string) bool { return dir == "/" || strings.HasPrefix(name+"/", dir+"/") }

// Missing describes the first loss that overlaps a path that a task mounts, with its cause and remedy. It returns "" if
// there is none.
func Missing(all []crds.LostFiles, mounted Paths) string {
	for _, lost := range all {
		for _, name := range mounted[lost.Workspace] {
			if slices.ContainsFunc(lost.Paths, func(other string) bool { return contains(name, other) || contains(other, name) }) {
				return fmt.Sprintf("the changes of task %q to workspace %q are lost (%s); run that task again, and give it retries to survive such a loss",
					lost.Task, lost.Workspace, cmp.Or(lost.Cause, "it did not push them"))
			}
		}
	}
	return ""
}
