package simulation

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A member is one version of a user's TaskRun or PipelineRun in a concurrency group.
type member struct {
	group            string // includes the namespace
	limit            string
	running, waiting bool
}

// memberOf returns a run's state in its concurrency group. It returns member{} unless o is a top-level run in a group.
func memberOf(o *apiserver.Object) member {
	s := stateOf(o)
	if s.Status == "" || metav1.GetControllerOf(o) != nil || o.GetAnnotations()[crds.AnnotationConcurrencyGroup] == "" {
		return member{}
	}
	return member{
		group: o.GetNamespace() + "/" + o.GetAnnotations()[crds.AnnotationConcurrencyGroup], limit: o.GetAnnotations()[crds.AnnotationConcurrencyLimit],
		running: s.resolved && !s.done && o.GetDeletionTimestamp() == nil, waiting: s.Reason == crds.ReasonQueued && !s.cancelled,
	}
}

// membership returns the run's current state in its concurrency group. It returns member{} if the run's labels were removed, which takes it out of the group.
func (r *Run) membership() member {
	if r == nil || len(r.last.GetLabels()) == 0 {
		return member{}
	}
	return memberOf(r.last)
}

// stepOwner returns the top-level run that a pod belongs to. It returns nil unless the pod is running a step.
func (f *Facts) stepOwner(pod *corev1.Pod) *Run {
	runsStep := slices.ContainsFunc(stepStatuses(pod), func(s corev1.ContainerStatus) bool { return s.State.Running != nil })
	if run := f.ownerOf(pod); run != nil && run.resource == "taskruns" && runsStep && !stepsEnded(pod) && pod.Labels[labelTaskRun] != "" {
		return run.root()
	}
	return nil
}

// withinLimit checks invariant I17: a concurrency group never has more running runs than its limit.
func withinLimit(c checker) {
	starts := func(e apiserver.Exchange) bool { return memberOf(e.After).running && !memberOf(e.Before).running }
	c.on(starts, func(e apiserver.Exchange) {
		started := memberOf(e.After)
		running := filtered(slices.Concat(c.TaskRuns, c.PipelineRuns), func(run *Run) bool {
			m := run.membership()
			runsItsStep := func(pod *Pod) bool { return !pod.deleted && c.stepOwner(pod.last) == run }
			return m.group == started.group && (m.running && !run.Deleted || slices.ContainsFunc(c.pods, runsItsStep))
		})
		if limit, _ := strconv.Atoi(started.limit); len(running) > limit {
			c.reportf("%s starts, so that %s run in group %s, whose limit is %d", e.Key, running, started.group, limit)
		}
	})
}

// oldestStartsFirst checks invariant I17b: the runs of a concurrency group start in creation order. It does not compare:
//   - a TaskRun with a PipelineRun, because events from different watches arrive in any order;
//   - runs created in the same second, because a restarted controller cannot tell which is older;
//   - runs in a group with a limit above 1, because runs that are admitted together start in any order.
func oldestStartsFirst(c checker) {
	newest := map[[2]string]observation{}  // per resource and concurrency group: the newest run that has started, and the process that started it
	settled := map[*Run]bool{}             // runs that have started, or left the queue because their labels were removed
	arrived := map[observation]time.Time{} // when each controller process first received a watch event for each run
	c.onEvent(func(e apiserver.Event) {
		if o := (observation{e.Watch.Actor, c.runs[e.Object.GetUID()]}); arrived[o].IsZero() {
			arrived[o] = time.Now()
		}
	})
	// overtook reports whether first.run, which has already started, is newer than the given run. It must be newer both by creationTimestamp and by the order
	// of watch events, because injected faults can distort either one.
	overtook := func(first observation, run *Run) bool {
		known := arrived[observation{first.actor, run}]
		return first.run != nil && isNewer(first.run.last, run.last) && !known.IsZero() && known.Before(arrived[first])
	}
	c.on(func(e apiserver.Exchange) bool { return e.Committed() && memberOf(e.After).group != "" }, func(e apiserver.Exchange) {
		run, m := c.runs[e.After.GetUID()], memberOf(e.After)
		starts := !settled[run] && m.running && cmp.Or(m.limit, "1") == "1"
		settled[run] = settled[run] || starts || e.Before != nil && len(e.Before.GetLabels()) > 0 && len(e.After.GetLabels()) == 0
		switch key := [2]string{e.Resource, m.group}; {
		case !starts:
		case overtook(newest[key], run):
			c.reportf("%s starts after %s, which is newer", run, newest[key].run)
		default:
			newest[key] = observation{e.Actor, run}
			if arrived[newest[key]].IsZero() { // the process knows the run from a list, so its first event comes too late to tell the order
				arrived[newest[key]] = time.Now()
			}
		}
	})
}

func isNewer(a, b *apiserver.Object) bool {
	return a.GetCreationTimestamp().After(b.GetCreationTimestamp().Time)
}

// noStarvation checks invariant I18: a queued run starts promptly when its concurrency group drops below its limit. The check applies once faults have stopped.
// The run may also wait for an older run that is still resolving a remote Task or Pipeline.
func noStarvation(c checker) {
	const maxDelay = 10 * time.Second
	freed := map[string]time.Time{} // by group
	var recent []apiserver.Exchange // the writes to runs in the last ten seconds
	c.on(func(e apiserver.Exchange) bool { return e.Committed() && e.Before != nil }, func(e apiserver.Exchange) {
		if isReconciled(e.Resource) {
			recent = append(slices.DeleteFunc(recent, func(old apiserver.Exchange) bool { return e.At.Sub(old.At) > maxDelay }), e)
		}
		switch was, is := memberOf(e.Before), memberOf(e.After); {
		case e.Resource == "pods":
			if group := c.groupRunningIn(e.Before); group != "" && c.groupRunningIn(e.After) == "" {
				freed[group] = e.At
			}
		case was.running && !is.running:
			freed[was.group] = e.At
		case was.waiting && is.running && c.recoveredBy(e.At) && e.At.Sub(freed[is.group]) > maxDelay &&
			!slices.ContainsFunc(recent, func(write apiserver.Exchange) bool { return releases(write, e.After) }):
			c.reportf("%s started over %s after a slot of group %s became free", e.Key, maxDelay, is.group)
		}
	})
	c.onEnd(func() {
		for _, run := range slices.Concat(c.TaskRuns, c.PipelineRuns) {
			if !run.Deleted && run.membership().waiting {
				c.reportf("%s is still queued: %s", run, run.state())
			}
		}
	})
}

// groupRunningIn returns the concurrency group of the pod's top-level run. It returns "" unless the pod is running a step.
func (f *Facts) groupRunningIn(pod *apiserver.Object) string {
	if pod != nil {
		if run := f.stepOwner(apiserver.As[corev1.Pod](pod)); run != nil {
			return memberOf(run.last).group
		}
	}
	return ""
}

// releases reports whether the write e unblocks the queued run. A queued run waits for any older run that is resolving a remote Task or Pipeline and might join
// its concurrency group. The wait ends when the older run gets the label millrace.dev/queue or can no longer join the group.
func releases(e apiserver.Exchange, queued *apiserver.Object) bool {
	const label = "millrace.dev/queue"
	group := queued.GetAnnotations()[crds.AnnotationConcurrencyGroup]
	if e.Key.Namespace != queued.GetNamespace() || e.Before.GetUID() == queued.GetUID() || isNewer(e.Before, queued) || !mayStillJoin(e.Before, group) {
		return false
	}
	return !mayStillJoin(e.After, group) || e.Before.GetLabels()[label] != e.After.GetLabels()[label]
}

// mayStillJoin reports whether a run that is waiting for a remote Task or Pipeline could later join the concurrency group. That is possible if
// the run is annotated with the group, or could inherit the annotation from the remote definition.
func mayStillJoin(o *apiserver.Object, group string) bool {
	s := stateOf(o)
	if !strings.HasPrefix(s.Reason, "Resolving") || s.cancelled || o.GetDeletionTimestamp() != nil {
		return false
	}
	// A PipelineRun can inherit the concurrency group annotation from its Pipeline, but not from a Task.
	inherits := o.GetKind() == crds.KindTaskRun || s.Reason == string(crds.PipelineRunReasonResolvingPipelineRef)
	named := o.GetAnnotations()[crds.AnnotationConcurrencyGroup]
	return named == "" && inherits || named == group
}
