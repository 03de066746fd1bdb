package caches

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/cachespec"
	"millrace/internal/base/collect"
	"millrace/internal/buildcache"
	"millrace/internal/engine/taskrun/layout"
	"millrace/internal/engine/taskrun/status"
)

// usesOf returns the pod's caches. Adoption can change what they restore, but not the scope that they save to.
func usesOf(pod *corev1.Pod) (uses []buildcache.Use) {
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == layout.SaveContainer && len(c.Args) > 1 && c.Args[0] == cachesFlag
	})
	if i < 0 || json.Unmarshal([]byte(strings.ReplaceAll(pod.Spec.Containers[i].Args[1], "$$", "$")), &uses) != nil {
		return nil
	}
	// An ordinary pod could inherit the annotation from its run.
	waited := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == layout.RestoreContainer && slices.Contains(c.Command, layout.AwaitFlag)
	})
	var late []struct {
		Caches []buildcache.Entry `json:"caches"`
	}
	if waited && json.Unmarshal([]byte(pod.Annotations[crds.AnnotationLateValues]), &late) == nil &&
		len(late) > 0 && len(late[len(late)-1].Caches) == len(uses) {
		for i, base := range late[len(late)-1].Caches {
			uses[i] = uses[i].WithBase(base)
		}
	}
	return uses
}

const (
	// largeCachePercent of a volume's free space makes a cache a suspect in any failure, even if the volume was not seen full.
	largeCachePercent = 10
	fullReportWait    = 5 * time.Second
)

// saveWait returns how much longer a complete pod may take to save its caches. The next task can then restore them.
// A failed pod saves nothing, but it reports whether a cache has filled a volume.
func saveWait(pod *corev1.Pod, timeout time.Duration, now time.Time) time.Duration {
	save := status.ContainerStatus(pod, layout.SaveContainer)
	switch {
	case save.State.Running == nil, pod.Status.Phase != corev1.PodRunning, status.IsPodBeingStopped(pod):
		return 0
	case !status.PodFailed(pod):
		return status.FinishedAt(pod).Add(cachespec.TimeLimit(timeout) + 10*time.Second).Sub(now)
	case status.AllStepsTerminated(pod) && slices.ContainsFunc(cacheReports(pod, usesOf(pod)), func(r cachespec.Report) bool { return r.Percent > 0 }):
		return status.FinishedAt(pod).Add(fullReportWait).Sub(now)
	default:
		return 0
	}
}

// evictedForStorage reports whether the kubelet evicted the pod for exceeding a limit that restored files count toward.
func evictedForStorage(pod *corev1.Pod) bool {
	return pod.Status.Reason == status.ReasonEvicted &&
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

// withCaches adds the reports on a complete pod's caches to the status. It also returns the entries for the record: the states that
// the pod has saved or, if it has failed, the caches that may be the cause.
func withCaches(run *crds.TaskRun, next crds.TaskRunStatus, pod *corev1.Pod, now time.Time) (_ crds.TaskRunStatus, saved []buildcache.Entry) {
	uses := usesOf(pod)
	reports := cacheReports(pod, uses)
	task, seconds := cmp.Or(run.Labels[crds.LabelPipelineTask], run.Labels[crds.LabelTask]), stepSeconds(next.Steps)
	for i, use := range uses {
		r := &reports[i]
		if r.Digest != "" && slices.ContainsFunc(next.Steps, func(s crds.StepState) bool { return crds.StepFailed(s.Terminated) }) { // also with onError
			r.Digest = ""
			r.Warn("not saved: a step failed")
		} else if r.Digest != "" && !status.PodFailed(pod) {
			saved = append(saved, use.Saved(*r, task, seconds, now))
		}
		if !r.Hit {
			continue
		}
		if status.PodFailed(pod) {
			saved = append(saved, blameCache(pod, use, r, now)...)
		}
		const precision = 2 // step times have whole seconds
		base := use.Found(*r)
		r.From = base.Scope.String()
		if base.ColdTask == task && r.Seconds > max(0, base.ColdSeconds-seconds)+precision {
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
		next.Annotations = collect.Merged(next.Annotations, map[string]string{crds.StatusCaches: string(raw)})
	}
	return next, saved
}

// cacheReports returns one report for each use: that of the save, or else that of the restore.
func cacheReports(pod *corev1.Pod, uses []buildcache.Use) []cachespec.Report {
	read := func(container string) (reports []cachespec.Report) {
		s := status.ContainerStatus(pod, container)
		if t := s.State.Terminated; t == nil || t.ExitCode != 0 || json.Unmarshal([]byte(t.Message), &reports) != nil || len(reports) != len(uses) {
			return nil
		}
		return reports
	}
	if reports := read(layout.SaveContainer); reports != nil {
		return reports
	}
	reports := make([]cachespec.Report, len(uses))
	copy(reports, read(layout.RestoreContainer))
	for i, use := range uses {
		reports[i].Name = use.Name
		if !status.PodFailed(pod) {
			reports[i].Warn(fmt.Sprintf("not saved: see the log of the container %q", layout.SaveContainer))
		}
	}
	return reports
}

// transferProblems returns the warnings of the pod's own containers, for example about a registry that is down or rejects the login.
func transferProblems(pod *corev1.Pod) (problems []string) {
	for _, r := range cacheReports(pod, usesOf(pod)) {
		if r.Warning != "" {
			problems = append(problems, fmt.Sprintf("cache %q: %s", r.Name, r.Warning))
		}
	}
	return problems
}

func stepSeconds(steps []crds.StepState) (seconds float64) {
	for _, step := range steps {
		if t := step.Terminated; t != nil && t.StartedAt.Unix() > 0 {
			seconds += t.FinishedAt.Sub(t.StartedAt.Time).Round(time.Second).Seconds()
		}
	}
	return seconds
}

// restoreTimeSince returns how long the pod has spent restoring caches since start. A prestarted pod begins earlier.
func restoreTimeSince(pod *corev1.Pod, start, now time.Time) time.Duration {
	var from, to time.Time
	if restore := status.ContainerStatus(pod, layout.RestoreContainer); restore.State.Running != nil {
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

// withRestoreOOM notes in the status that the run's next pods must do without caches. It reports false unless the restore ran out of
// memory, and has left no files that another pod would find.
func withRestoreOOM(next crds.TaskRunStatus, pod *corev1.Pod) (crds.TaskRunStatus, bool) {
	restore := status.ContainerStatus(pod, layout.RestoreContainer)
	if t := restore.State.Terminated; t == nil || t.Reason != status.ReasonOOMKilled || t.ExitCode == 0 {
		return next, false
	}
	uses := usesOf(pod)
	reports := make([]cachespec.Report, len(uses))
	for i, use := range uses {
		reports[i] = cachespec.Report{Name: use.Name, Warning: "not used: " + restoreOOMText}
	}
	raw, err := json.Marshal(reports)
	if err != nil || len(uses) == 0 || slices.ContainsFunc(uses, func(use buildcache.Use) bool { return use.Shared }) {
		return next, false
	}
	next.Annotations = collect.Merged(next.Annotations, map[string]string{crds.StatusCaches: string(raw)})
	return next, true
}

// restoreOOM returns an error if withRestoreOOM has changed the status.
func restoreOOM(next crds.TaskRunStatus) error {
	if strings.Contains(next.Annotations[crds.StatusCaches], restoreOOMText) {
		return errors.New(restoreOOMText)
	}
	return nil
}
