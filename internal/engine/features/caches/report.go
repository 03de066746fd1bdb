package caches

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/buildtools"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// usesOf returns the pod's caches. Adoption can change what they restore, but not the scope that they save to.
func usesOf(pod *corev1.Pod) (uses []buildcache.Use) {
	i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool {
		return c.Name == layout.SaveContainer && len(c.Args) > 1 && c.Args[0] == podflag.TransferCaches
	})
	if i < 0 || json.Unmarshal([]byte(strings.ReplaceAll(pod.Spec.Containers[i].Args[1], "$$", "$")), &uses) != nil {
		return nil
	}
	// An ordinary pod could inherit the annotation from its run.
	waited := slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == layout.RestoreContainer && slices.Contains(c.Command, podflag.Await)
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
// A failed pod may have nothing to save, but it still reports whether a cache has filled a volume.
func saveWait(pod *corev1.Pod, timeout time.Duration, now time.Time) time.Duration {
	save := status.ContainerStatus(pod, layout.SaveContainer)
	switch {
	case save.State.Running == nil, pod.Status.Phase != corev1.PodRunning, status.IsPodBeingStopped(pod):
		return 0
	case !status.PodFailed(pod), slices.ContainsFunc(usesOf(pod), func(use buildcache.Use) bool { return savesAfterFailure(pod, use) }):
		return status.FinishedAt(pod).Add(cachespec.TimeLimit(timeout) + 10*time.Second).Sub(now)
	case status.AllStepsTerminated(pod) && slices.ContainsFunc(cacheReports(pod, usesOf(pod)), func(r cachespec.Report) bool { return r.Percent > 0 }):
		return status.FinishedAt(pod).Add(fullReportWait).Sub(now)
	default:
		return 0
	}
}

// savesAfterFailure reports whether a cache is worth keeping although a step has failed. Each step must have exited by itself, or have been skipped.
func savesAfterFailure(pod *corev1.Pod, use buildcache.Use) bool {
	const signalled = 128 // the lowest exit code of a command that was killed
	wasInterrupted := func(s corev1.ContainerStatus) bool {
		t := s.State.Terminated
		if !layout.IsStep(s.Name) || t == nil {
			return false
		}
		reason := status.InternalEntry(t.Message, "Reason")
		wasKilled := t.ExitCode >= signalled || t.Reason == "OOMKilled"
		return wasKilled || reason != "" && reason != "Skipped"
	}
	isOrdinary := status.AllStepsTerminated(pod) && !status.IsPodBeingStopped(pod) && !slices.ContainsFunc(pod.Status.ContainerStatuses, wasInterrupted)
	return isOrdinary && !use.ReadOnly && buildtools.SurvivesFailure(use.Name, use.Chosen)
}

// evictedForStorage reports whether the kubelet evicted the pod for exceeding a limit that restored files count toward.
func evictedForStorage(pod *corev1.Pod) bool {
	return pod.Status.Reason == status.ReasonEvicted && kubetext.ExceedsPodStorageLimit(pod.Status.Message)
}

// blameCache returns the entry that keeps a cache from failing later tasks too, if it may have filled a volume of the failed pod.
func blameCache(pod *corev1.Pod, use buildcache.Use, r *cachespec.Report, now time.Time) []buildcache.Entry {
	limit := storageLimit(pod, usesOf(pod), use)
	if !use.Shared && isUnexpected(limit, use) { // the restore did not know this limit
		r.Percent = max(r.Percent, int(100*use.Found(*r).Size/limit))
	}
	countsTowardLimit := !use.Shared && (use.Limit > 0 || limit > 0)
	ranOutOfSpace := r.Full || countsTowardLimit && evictedForStorage(pod)
	r.Full = r.Percent > 0 && ranOutOfSpace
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
// the pod has saved, and the caches that may have made it fail.
func withCaches(run *crds.TaskRun, next crds.TaskRunStatus, pod *corev1.Pod, now time.Time) (_ crds.TaskRunStatus, saved []buildcache.Entry) {
	uses := usesOf(pod)
	reports := cacheReports(pod, uses)
	task, seconds := cmp.Or(run.Labels[crds.LabelPipelineTask], run.Labels[crds.LabelTask]), stepSeconds(next.Steps)
	stepFailed := slices.ContainsFunc(next.Steps, func(s crds.StepState) bool { return crds.StepFailed(s.Terminated) }) // also with onError
	for i, use := range uses {
		r := &reports[i]
		var blamed []buildcache.Entry
		if r.Hit && status.PodFailed(pod) {
			blamed = blameCache(pod, use, r, now)
		}
		switch saved = append(saved, blamed...); {
		case r.Digest == "":
		case !stepFailed && !status.PodFailed(pod):
			saved = append(saved, use.Saved(*r, task, seconds, now))
		case len(blamed) == 0 && savesAfterFailure(pod, use):
			saved = append(saved, use.Saved(*r, task, 0, now)) // the steps may have stopped early, so their time says nothing
		default:
			r.Digest = ""
			r.Warn("not saved: a step failed; make it succeed, or move it to a task without the cache")
		}
		r.Warn(ignoredByStep(pod, use.Name))
		if !r.Hit {
			continue
		}
		const precision = 2 // step times have whole seconds
		base := use.Found(*r)
		r.From = base.Scope.String()
		if base.ColdTask == task && base.ColdSeconds > 0 && r.Seconds > max(0, base.ColdSeconds-seconds)+precision {
			r.Note = fmt.Sprintf("it costs more than it saves: the steps took %.0fs, and %.0fs when it was empty", seconds, base.ColdSeconds)
		}
	}
	for _, w := range parseReports(pod.Annotations[crds.AnnotationCacheWarnings]) {
		if i := slices.IndexFunc(reports, func(r cachespec.Report) bool { return r.Name == w.Name }); i >= 0 {
			reports[i].Warn(w.Warning)
			reports[i].Note = cmp.Or(w.Note, reports[i].Note)
		} else {
			reports = append(reports, w)
		}
	}
	return withReports(next, reports), saved
}

// ignoredByStep returns a warning if a step has kept its tool's own directory instead of the cache, or else "".
func ignoredByStep(pod *corev1.Pod, cache string) string {
	for _, s := range pod.Status.ContainerStatuses {
		if s.State.Terminated == nil || !layout.IsStep(s.Name) {
			continue
		}
		for word := range strings.FieldsSeq(status.InternalEntry(s.State.Terminated.Message, "UnusedCaches")) {
			if name, variable, _ := strings.Cut(word, "="); name == cache {
				return fmt.Sprintf("not used by %s: %.40s names a directory that is in a workspace or has files; remove that variable", s.Name, variable)
			}
		}
	}
	return ""
}

// withReports replaces the reports in a status, unless there are none.
func withReports(next crds.TaskRunStatus, reports []cachespec.Report) crds.TaskRunStatus {
	if raw, err := json.Marshal(reports); err == nil && len(reports) > 0 {
		next.Annotations = collect.Merged(next.Annotations, map[string]string{crds.StatusCaches: string(raw)})
	}
	return next
}

func parseReports(annotation string) (reports []cachespec.Report) {
	_ = json.Unmarshal([]byte(annotation), &reports) // most runs and pods have none
	return reports
}

// cacheReports returns one report for each use: that of the save, or else that of the restore.
func cacheReports(pod *corev1.Pod, uses []buildcache.Use) []cachespec.Report {
	read := func(container string) []cachespec.Report {
		if t := status.ContainerStatus(pod, container).State.Terminated; t != nil && t.ExitCode == 0 {
			return cachespec.DecodeReports(t.Message, len(uses), seeLog(container))
		}
		return nil
	}
	reports := make([]cachespec.Report, len(uses))
	restored := read(layout.RestoreContainer)
	copy(reports, restored)
	fromSave := copy(reports, read(layout.SaveContainer))
	for i, r := range restored { // the save does nothing after a refused restore, so it has no warning to add
		if explained := transfer.BlameIstio(r.Warning); explained != r.Warning && transfer.IstioBlocks(pod, layout.RestoreContainer) {
			reports[i].Warning = explained
		}
	}
	for i, use := range uses {
		reports[i].Name = use.Name
		if i >= fromSave && !status.PodFailed(pod) {
			reports[i].Warn("not saved: " + seeLog(layout.SaveContainer))
		}
	}
	return reports
}

func seeLog(container string) string {
	return fmt.Sprintf("see the log of the container %q", container)
}

// problemsOf returns the run's warnings. Caches with the same problem share one.
func problemsOf(reports []cachespec.Report) (problems []string) {
	names := map[string][]string{}
	for _, r := range reports {
		names[r.Warning] = append(names[r.Warning], strconv.Quote(r.Name))
	}
	for _, r := range reports {
		if all := names[r.Warning]; r.Warning != "" && len(all) > 0 {
			problems = append(problems, "cache "+strings.Join(all, ", ")+": "+r.Warning)
			delete(names, r.Warning)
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
