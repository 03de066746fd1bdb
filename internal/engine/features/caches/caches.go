// Package caches restores directories before a task's steps, and saves them afterwards; see crds.AnnotationCache.
// Package buildcache decides which saved state a run may use.
package caches

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/engine/taskrun/transfer"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/origin"
)

// TaskRuns attaches the feature to the TaskRun reconciler. count receives crds.StatusCaches of each run that completes.
// scan returns what the container that saves caches needs to look for secrets in them. Both may be nil.
func TaskRuns(count func(reports string), scan func(*pod.Draft) pod.StepAddition) taskrun.Feature {
	return taskrun.Feature{
		Plan: planner.Feature{Start: recordOrigin, Report: report, Override: overrideForPod, ExtraTime: restoreTime, Revise: reviseCreation},
		Pod:  pod.Feature{PinImages: needsImages, Add: func(d *pod.Draft) pod.Addition { return addToPod(d, scan) }},

		ObservePodInputs: observe,
		Rejected: func(p *taskrun.Pass, rejected *corev1.Pod, err error) bool {
			return transfer.AvoidRoot(&p.Notes, rejected, err) || dropCaches(p, rejected, err)
		},
		Completed: func(run *crds.TaskRun) {
			if reports := run.Status.Annotations[crds.StatusCaches]; reports != "" && count != nil {
				count(reports)
			}
		},
	}
}

// A cache is a directory that the task keeps between runs. The note of a run that has caches is a []cache.
type cache struct {
	buildcache.Use

	Dir       string   // as written in the annotation, unless Use.Chosen is set
	Params    []string // those in its name and directory
	EveryTask bool     // the annotation gives it to all tasks of a pipeline
	Untrusted string   // why the run may not save, if Use.ReadOnly is set
	NoBranch  bool     // the run may not save only because its creator has failed to name a branch
	Dropped   string   // why an earlier pod of the run has shown that the cache must not be used
	NoVolume  bool     // see cachespec.Report
	KeepDir   bool     // the entry is valid despite Problem, so the steps may rely on the directory
	Problem   error    // why the task cannot use the cache
}

// originOf returns where the code of a run outside a pipeline comes from.
func originOf(o *planner.Observation) origin.Origin {
	return origin.Decide(o.Run, o.Run.Status.Annotations, cmp.Or(o.Task, &crds.Task{}).Annotations, o.Defaults)
}

// recordOrigin adds the run's origin to its first status, for the pods of its retries.
func recordOrigin(pl *planner.Planner, next *crds.TaskRunStatus) (planner.Plan, bool) {
	if pl.State == planner.Unresolved && len(notes.Get[[]cache](pl.Notes)) > 0 && origin.Undecided(pl.Run, next.Annotations) {
		next.Annotations = collect.Merged(next.Annotations, originOf(&pl.Observation).Record())
	}
	return planner.Plan{}, false
}

// overrideForPod replaces a pod that cannot use its caches, and waits for a complete pod to save its caches.
func overrideForPod(pl *planner.Planner) (planner.Plan, bool) {
	if pl.State != planner.HasPod || pl.Pod.DeletionTimestamp != nil || !status.HasContainer(pl.Pod, layout.SaveContainer) {
		return planner.Plan{}, false
	}
	if dropped := cachesToDrop(pl.Pod); len(dropped) > 0 && !status.PodStarted(pl.Pod) && !status.StepsStarted(pl.Run.Status.Steps) {
		p := pl.PatchStatus("the pod cannot restore its caches", withDropped(pl.Run.Status, dropped))
		p.Actions, p.Requeue = append(p.Actions, planner.DeleteIfUnchanged(pl.Pod)), time.Second
		return p, true
	}
	if !status.IsComplete(pl.Pod) {
		return planner.Plan{}, false
	}
	wait := saveWait(pl.Pod, pl.Clock.Timeout, pl.Clock.Now)
	if pl.Clock.Timeout > 0 { // a slow save must not fail a task whose steps have succeeded
		wait = min(wait, pl.Clock.Deadline(pl.StatusForPod().StartTime).Sub(pl.Clock.Now))
	}
	return planner.Plan{Why: "the pod saves its caches", Requeue: pl.CapDelayIfPodUncached(wait)}, wait > 0
}

// restoreTime returns the time that the attempt has spent restoring caches, which must not make it time out. Beyond half of the
// timeout, the kubelet would stop the pod.
func restoreTime(pl *planner.Planner) time.Duration {
	if !pl.OwnsPod() || !pl.Run.HasStarted() {
		return 0
	}
	return min(restoreTimeSince(pl.Pod, pl.Run.Status.StartTime.Time, pl.Clock.Now), pl.Clock.Timeout/2)
}

// report records the saved states before the status write, which starts the next task.
func report(pl *planner.Planner, out *planner.Outcome) {
	var saved []buildcache.Entry
	out.Status, saved = withCaches(pl.Run, out.Status, pl.Pod, pl.Clock.Now)
	if len(saved) > 0 && (out.Condition.Status == corev1.ConditionTrue || status.PodFailed(pl.Pod)) {
		out.Actions = append(out.Actions, recordCaches{saved})
	}
	if problems := problemsOf(parseReports(out.Status.Annotations[crds.StatusCaches])); len(problems) > 0 {
		out.Actions = append(out.Actions, warnOfProblems{problems})
	}
}

// reviseCreation checks the pod that the API server returns, before a node starts it. It also keeps the warnings from making the pod too large.
func reviseCreation(pl *planner.Planner, p planner.Plan) planner.Plan {
	if pl.Built == nil {
		return p
	}
	const spare = 2 << 10 // for annotations that are added later
	annotations := pl.Built.Pod.Annotations
	if warnings := annotations[crds.AnnotationCacheWarnings]; warnings != "" &&
		apivalidation.ValidateAnnotationsSize(collect.Merged(annotations, map[string]string{"": strings.Repeat(" ", spare)})) != nil {
		delete(annotations, crds.AnnotationCacheWarnings)
		p.Actions = slices.Insert(p.Actions, 0, planner.Action(warnOfProblems{problemsOf(parseReports(warnings))}))
	}
	if pl.Waiting == nil && status.HasContainer(pl.Built.Pod, layout.SaveContainer) { // for a waiting pod, prestart replaces the plan's last actions
		p.Actions = append(p.Actions, checkCreatedPod{})
	}
	return p
}

// dropCaches makes the next plan try a pod without caches, if their containers and volumes could be why a pod was rejected.
// A later reconcile tries them again.
func dropCaches(p *taskrun.Pass, rejected *corev1.Pod, err error) bool {
	isTemporary := kubetext.IsWebhookUnavailable(err) || planner.IsOutage(err)
	mayBeAboutContent := kubetext.IsQuotaExceeded(err) || planner.MayRejectImageVolume(err) || apierrors.IsRequestEntityTooLargeError(err)
	if !status.HasContainer(rejected, layout.SaveContainer) || isTemporary || !mayBeAboutContent {
		return false
	}
	problem := fmt.Errorf("the API server rejects the pod with the containers %s and %s; set their resources in default-container-resource-requirements, "+
		"or change the quota or policy: %.400s", layout.RestoreContainer, layout.SaveContainer, err)
	all := notes.Get[[]cache](p.Notes)
	for i, c := range all {
		all[i].Problem, all[i].KeepDir = cmp.Or(c.Problem, problem), c.KeepDir || c.Problem == nil
	}
	return true
}
