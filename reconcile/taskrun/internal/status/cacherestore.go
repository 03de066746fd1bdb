package status

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/cachespec"
	"millrace/internal/base/pure"
	"millrace/internal/buildcache"
	"millrace/reconcile/taskrun/internal/layout"
)

// CacheRestoreTime returns how long the pod has spent restoring caches since start. A prestarted pod begins earlier.
func CacheRestoreTime(pod *corev1.Pod, start, now time.Time) time.Duration {
	var from, to time.Time
	if restore, _ := findContainerStatus(pod.Status.InitContainerStatuses, layout.RestoreContainer); restore.State.Running != nil {
		from, to = restore.State.Running.StartedAt.Time, now
	} else if t := restore.State.Terminated; t != nil && t.StartedAt.Unix() > 0 {
		from, to = t.StartedAt.Time, t.FinishedAt.Time
	}
	if from.IsZero() {
		return 0
	}
	return max(0, min(to.Sub(from), to.Sub(start)))
}

const restoreOOMText = "the container " + layout.RestoreContainer + " ran out of memory; " +
	"raise its limit in default-container-resource-requirements or the LimitRange"

// WithRestoreOOM notes in the status that the run's next pods must do without caches. It reports false unless the restore ran out of
// memory, and has left no files that another pod would find.
func WithRestoreOOM(status crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, bool) {
	restore, _ := findContainerStatus(pod.Status.InitContainerStatuses, layout.RestoreContainer)
	if t := restore.State.Terminated; t == nil || t.Reason != reasonOOMKilled || t.ExitCode == 0 {
		return status, false
	}
	uses := layout.CacheUses(pod)
	reports := make([]cachespec.Report, len(uses))
	for i, use := range uses {
		reports[i] = cachespec.Report{Name: use.Name, Warning: "not used: " + restoreOOMText}
	}
	raw, err := json.Marshal(reports)
	if err != nil || len(uses) == 0 || slices.ContainsFunc(uses, func(use buildcache.Use) bool { return use.Shared }) {
		return status, false
	}
	status.Annotations = pure.Merged(status.Annotations, map[string]string{crds.StatusCaches: string(raw)})
	return status, true
}

// RestoreOOM returns an error if WithRestoreOOM has changed the status.
func RestoreOOM(status crds.TaskRunStatus) error {
	if strings.Contains(status.Annotations[crds.StatusCaches], restoreOOMText) {
		return errors.New(restoreOOMText)
	}
	return nil
}
