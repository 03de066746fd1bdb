// Package workspacefiles describes the changes to registry workspaces that an attempt did not save. A TaskRun records
// its own loss, its parent passes that on to later tasks, and each of those checks it against its mounts.
package workspacefiles

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"millrace/crds"
)

// Path returns a subPath in the form of crds.LostFiles.Paths. With a variable, it may be any part of the volume.
func Path(subPaths ...string) string {
	joined := "/" + path.Join(subPaths...)
	if strings.Contains(joined, "$(") {
		return "/"
	}
	return path.Clean(joined)
}

// Author names a TaskRun in a message, after its pipeline task if it has one.
func Author(run *crds.TaskRun) string {
	if task := run.Labels["tekton.dev/pipelineTask"]; task != "" {
		return task + " (" + run.Name + ")"
	}
	return run.Name
}

// maxCauseBytes keeps the annotations of later tasks small.
const maxCauseBytes = 400

// Lose returns the loss of a task's changes. writable holds the paths that the task could change, by workspace.
func Lose(task, cause string, registry crds.RegistryWorkspaces, writable map[string][]string) (lost []crds.LostFiles) {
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

// maxLosses is the number of losses whose paths are kept. Further ones count for their whole workspace.
const maxLosses = 64

// Compact drops each loss whose paths an earlier one covers, so that a lost matrix still fits into an annotation.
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

// Missing describes the first loss that a task would notice, with its cause and remedy, or returns "". mounted holds the
// paths that the task mounts, by workspace.
func Missing(all []crds.LostFiles, mounted map[string][]string) string {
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
