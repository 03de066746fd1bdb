package runspec

import (
	"path"
	"strconv"
	"strings"

	"millrace/crds"
)

// TaskDirectories starts the subPath of a PVC that stands in for an emptyDir. It gives each attempt of each TaskRun an empty directory.
const TaskDirectories = "$(context.taskRun.name)/$(context.task.retry-count)"

// HasTaskDirectories reports whether b has the subPath TaskDirectories.
func HasTaskDirectories(b *crds.WorkspaceBinding) bool {
	return strings.HasPrefix(b.SubPath, TaskDirectories)
}

// TaskDirectory returns the directory in the volume of b that the last attempt of a task has used.
func TaskDirectory(b *crds.WorkspaceBinding, task *crds.TaskRun) string {
	return path.Join(task.Name, strconv.Itoa(len(task.Status.RetriesStatus)), strings.TrimPrefix(b.SubPath, TaskDirectories))
}

// HasVariable reports whether b's subPath or PVC name has a variable, so that only the controller knows where the files are.
func HasVariable(b *crds.WorkspaceBinding) bool {
	return strings.Contains(strings.TrimPrefix(b.SubPath, TaskDirectories), "$(") ||
		b.PersistentVolumeClaim != nil && strings.Contains(b.PersistentVolumeClaim.ClaimName, "$(")
}
