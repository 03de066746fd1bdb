package simulation

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

func deletesRun(e apiserver.Exchange) bool {
	return isReconciled(e.Resource) && e.Verb == "delete" && workWritten(e)
}

// cleanupFollowsPolicy checks invariant I20: the controller deletes only runs that exceed the TTL or history limit, and no such run remains at the end.
func cleanupFollowsPolicy(c checker) {
	c.on(deletesRun, func(e apiserver.Exchange) {
		if keepingLevels()[e.Key.Namespace] != "" { // noKeptRunDeleted checks the namespaces in which runs are protected from cleanup
			return
		}
		if run := c.runs[e.Before.GetUID()]; !c.policySelects(run, e.At, true) {
			c.reportf("%s: the cleanup policy does not select this run, which %s", e.Request, run.progress())
		}
		if e.UID == "" {
			c.reportf("%s has no UID precondition", e.Request)
		}
	})
	c.onEnd(func() {
		for _, run := range slices.Concat(c.TaskRuns, c.PipelineRuns) {
			if !run.Deleted && c.policySelects(run, c.quietStart, false) {
				c.reportf("the cleanup policy selects %s %s, which still exists", run.resource, run)
			}
		}
	})
}

// prunable reports whether cleanup may ever delete the run: it has completed, no PipelineRun owns it, and no annotation exempts it.
func (r *Run) prunable() bool {
	return r.state().done && len(r.last.GetOwnerReferences()) == 0 && r.last.GetAnnotations()[exemption] == ""
}

// policySelects reports whether a run exceeds the cleanup TTL or history limit. If stale is true, runs that are already deleted still count towards
// the history limit, because the controller's cache may still contain them.
func (f *Facts) policySelects(run *Run, now time.Time, stale bool) bool {
	newer := func(other *Run) bool {
		return other != run && other.Key.Namespace == limited && other.resource == run.resource && other.prunable() &&
			other.state().Status == run.state().Status && !isNewer(run.last, other.last) && (stale || !other.Deleted)
	}
	switch {
	case !run.prunable():
		return false
	case run.Key.Namespace != expiring:
		return run.Key.Namespace == limited && count(slices.Concat(f.TaskRuns, f.PipelineRuns), newer) >= cleanupHistory
	case run.resource == "taskruns":
		return now.Sub(run.taskRun().Status.CompletionTime.Time) >= cleanupTTL
	default:
		return now.Sub(run.pipelineRun().Status.CompletionTime.Time) >= cleanupTTL
	}
}

// noKeptRunDeleted checks invariant I20b: cleanup never deletes a run that a user has protected with a label or annotation, nor that run's parent. If the
// cleanup policy overrides the protection, the controller may delete the run, but no sooner than an hour after it warned the user with an Event.
func noKeptRunDeleted(c checker) {
	const notice = time.Hour
	warned := map[types.UID]time.Time{} // the first IgnoredSetting Event of each object
	var ignoredConfigMap types.UID      // the UID of the ConfigMap that the global policy overrides; empty while that ConfigMap does not exist
	c.onWrite("configmaps", func(e apiserver.Exchange) {
		if e.Key.Namespace == overruled {
			ignoredConfigMap = e.After.GetUID()
		}
	})
	c.onRestore(func(b apiserver.Backup) {
		if !b.Contains("configmaps", keyOf(overruled, namespacePolicy)) {
			ignoredConfigMap = ""
		}
	})
	c.onWrite("events", func(e apiserver.Exchange) {
		if keepingLevels()[e.Key.Namespace] == "" {
			return
		}
		if event := apiserver.As[corev1.Event](e.After); event.Reason == "IgnoredSetting" && warned[event.InvolvedObject.UID].IsZero() {
			warned[event.InvolvedObject.UID] = e.At
		}
	})
	c.on(func(e apiserver.Exchange) bool { return deletesRun(e) && keepingLevels()[e.Key.Namespace] != "" }, func(e apiserver.Exchange) {
		early := func(uid types.UID) bool { return warned[uid].IsZero() || e.At.Sub(warned[uid]) < notice }
		if strings.HasPrefix(e.Key.Namespace, misreading) || e.Key.Namespace == overruled && ignoredConfigMap != "" && early(ignoredConfigMap) {
			c.reportf("%s: the namespace's ConfigMap is invalid, or ignored without notice", e.Request)
		}
		c.checkKeepMarks(e, early)
	})
}

// checkKeepMarks reports a violation if the deleted run or one of its children has a keep mark: a label or annotation that prevents cleanup. A mark that the
// cleanup policy overrides counts only while the callback early returns true, which is until an hour after the warning Event.
func (c checker) checkKeepMarks(e apiserver.Exchange, early func(types.UID) bool) {
	deleted := c.runs[e.Before.GetUID()]
	for _, run := range append(filtered(deleted.children, func(child *Run) bool { return !child.Deleted }), deleted) {
		for _, m := range append(keepMarks(), longerTTL()) {
			if ignored := m == longerTTL(); m.isOn(run.last) && (!ignored || early(run.UID)) {
				c.reportf("%s deletes %s, which has %s: %q", e.Request, run, m.key, m.value)
			}
		}
	}
}
