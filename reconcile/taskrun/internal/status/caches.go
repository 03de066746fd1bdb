package status

import (
	"cmp"
	"encoding/json"
	"fmt"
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

const (
	// largeCachePercent of a volume's free space makes a cache a suspect in any failure, even if the volume was not seen full.
	largeCachePercent = 10
	fullReportWait    = 5 * time.Second
)

// CacheSaveWait returns how much longer a complete pod may take to save its caches. The next task can then restore them.
// A failed pod saves nothing, but it reports whether a cache has filled a volume.
func CacheSaveWait(pod *corev1.Pod, timeout time.Duration, now time.Time) time.Duration {
	save, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.SaveContainer)
	switch {
	case save.State.Running == nil, pod.Status.Phase != corev1.PodRunning, isPodBeingStopped(pod):
		return 0
	case !PodFailed(pod):
		return FinishedAt(pod).Add(cachespec.TimeLimit(timeout) + 10*time.Second).Sub(now)
	case allStepsTerminated(pod) && slices.ContainsFunc(cacheReports(pod, layout.CacheUses(pod)), func(r cachespec.Report) bool { return r.Percent > 0 }):
		return FinishedAt(pod).Add(fullReportWait).Sub(now)
	default:
		return 0
	}
}

// evictedForStorage reports whether the kubelet evicted the pod for exceeding a limit that restored files count toward.
func evictedForStorage(pod *corev1.Pod) bool {
	return pod.Status.Reason == reasonEvicted &&
		(strings.Contains(pod.Status.Message, "Usage of EmptyDir volume") || strings.Contains(pod.Status.Message, "Pod ephemeral local storage usage"))
}

// blameCache returns the entry that keeps a cache from failing later tasks too, if it may have filled a volume of the failed pod.
func blameCache(pod *corev1.Pod, use buildcache.Use, r *cachespec.Report, now time.Time) []buildcache.Entry {
	r.Full = r.Percent > 0 && (r.Full || evictedForStorage(pod) && use.Limit > 0 && !use.Shared)
	switch {
	case r.Full:
		r.Warn(fmt.Sprintf("the volume ran out of space, and the restored files took %d%% of it; raise the limit, and run millrace cache clear %s",
			r.Percent, r.Name))
	case r.Percent >= largeCachePercent:
		r.Warn(fmt.Sprintf("the restored files took %d%% of the volume; if the task ran out of space, run millrace cache clear %s", r.Percent, r.Name))
	default:
		return nil
	}
	if use.Scope.Kind == buildcache.Unknown {
		return nil
	}
	return []buildcache.Entry{use.Failed(*r, now)}
}

// WithCaches adds the reports on a complete pod's caches to the status. It also returns the entries for the record: the states that
// the pod has saved or, if it has failed, the caches that may be the cause.
func WithCaches(run *crds.TaskRun, status crds.TaskRunStatus, pod *corev1.Pod, now time.Time) (_ crds.TaskRunStatus, saved []buildcache.Entry) {
	uses := layout.CacheUses(pod)
	reports := cacheReports(pod, uses)
	task, seconds := cmp.Or(run.Labels[layout.LabelPipelineTask], run.Labels[crds.LabelTask]), stepSeconds(status.Steps)
	for i, use := range uses {
		r := &reports[i]
		if r.Digest != "" && slices.ContainsFunc(status.Steps, func(s crds.StepState) bool { return stepFailed(s.Terminated) }) { // also with onError
			r.Digest = ""
			r.Warn("not saved: a step failed")
		} else if r.Digest != "" && !PodFailed(pod) {
			saved = append(saved, use.Saved(*r, task, seconds, now))
		}
		if !r.Hit {
			continue
		}
		if PodFailed(pod) {
			saved = append(saved, blameCache(pod, use, r, now)...)
		}
		const precision = 2 // step times have whole seconds
		base := use.Found(*r)
		if r.From = base.Scope.String(); base.ColdTask == task && r.Seconds > max(0, base.ColdSeconds-seconds)+precision {
			r.Warn(fmt.Sprintf("it costs more than it saves: the steps took %.0fs, and %.0fs when it was empty", seconds, base.ColdSeconds))
		}
	}
	var warnings []cachespec.Report
	_ = json.Unmarshal([]byte(pod.Annotations[crds.AnnotationCacheWarnings]), &warnings) // most pods have none
	for _, w := range warnings {
		if i := slices.IndexFunc(reports, func(r cachespec.Report) bool { return r.Name == w.Name }); i >= 0 {
			reports[i].Warn(w.Warning)
		} else {
			reports = append(reports, w)
		}
	}
	if raw, err := json.Marshal(reports); err == nil && len(reports) > 0 {
		status.Annotations = pure.Merged(status.Annotations, map[string]string{crds.StatusCaches: string(raw)})
	}
	return status, saved
}

// cacheReports returns one report for each use: that of the save, or else that of the restore.
func cacheReports(pod *corev1.Pod, uses []buildcache.Use) []cachespec.Report {
	read := func(statuses []corev1.ContainerStatus, container string) (reports []cachespec.Report) {
		s, _ := findContainerStatus(statuses, container)
		if t := s.State.Terminated; t == nil || t.ExitCode != 0 || json.Unmarshal([]byte(t.Message), &reports) != nil || len(reports) != len(uses) {
			return nil
		}
		return reports
	}
	if reports := read(pod.Status.ContainerStatuses, layout.SaveContainer); reports != nil {
		return reports
	}
	reports := make([]cachespec.Report, len(uses))
	copy(reports, read(pod.Status.InitContainerStatuses, layout.RestoreContainer))
	for i, use := range uses {
		if reports[i].Name = use.Name; !PodFailed(pod) {
			reports[i].Warn(fmt.Sprintf("not saved: see the log of the container %q", layout.SaveContainer))
		}
	}
	return reports
}

func stepSeconds(steps []crds.StepState) (seconds float64) {
	for _, step := range steps {
		if t := step.Terminated; t != nil && t.StartedAt.Unix() > 0 {
			seconds += t.FinishedAt.Sub(t.StartedAt.Time).Round(time.Second).Seconds()
		}
	}
	return seconds
}
