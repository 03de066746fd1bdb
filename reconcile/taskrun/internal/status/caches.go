package status

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/cachespec"
	"millrace/internal/base/pure"
	"millrace/internal/buildcache"
	"millrace/reconcile/taskrun/internal/layout"
)

// CacheSaveWait returns how much longer a complete pod may take to save its caches. The next task can then restore them.
func CacheSaveWait(pod *corev1.Pod, now time.Time) time.Duration {
	save, _ := findContainerStatus(pod.Status.ContainerStatuses, layout.SaveContainer)
	if save.State.Running == nil || pod.Status.Phase != corev1.PodRunning || PodFailed(pod) || isPodBeingStopped(pod) {
		return 0
	}
	return FinishedAt(pod).Add(cachespec.TimeLimit + 10*time.Second).Sub(now)
}

// WithCaches adds the reports on a complete pod's caches to the status. It also returns the states that the pod has saved.
func WithCaches(run *crds.TaskRun, status crds.TaskRunStatus, pod *corev1.Pod, now time.Time) (_ crds.TaskRunStatus, saved []buildcache.Entry) {
	uses := layout.CacheUses(pod)
	reports := cacheReports(pod, uses)
	task, seconds := cmp.Or(run.Labels[layout.LabelPipelineTask], run.Labels[crds.LabelTask]), stepSeconds(status.Steps)
	for i, use := range uses {
		r := &reports[i]
		if r.Digest != "" && slices.ContainsFunc(status.Steps, func(s crds.StepState) bool { return stepFailed(s.Terminated) }) { // also with onError
			r.Digest = ""
			r.Warn("not saved: a step failed")
		} else if r.Digest != "" {
			saved = append(saved, use.Saved(*r, task, seconds, now))
		}
		if !r.Hit {
			continue
		}
		const precision = 2 // step times have whole seconds
		if r.From = use.Base.Scope.String(); use.Base.ColdTask == task && r.Seconds > max(0, use.Base.ColdSeconds-seconds)+precision {
			r.Warn(fmt.Sprintf("it costs more than it saves: the steps took %.0fs, and %.0fs when it was empty", seconds, use.Base.ColdSeconds))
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
