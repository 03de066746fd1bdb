package simulation

import (
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A groupRun is a user's TaskRun or PipelineRun in a concurrency group.
type groupRun struct {
	*apiserver.Object

	group            string
	running, waiting bool
}

func asGroupRun(resource string, o *apiserver.Object) groupRun {
	if o == nil || resource != "taskruns" && resource != "pipelineruns" {
		return groupRun{}
	}
	name := o.GetAnnotations()[crds.AnnotationConcurrencyGroup]
	if name == "" || metav1.GetControllerOf(o) != nil {
		return groupRun{}
	}
	r := groupRun{Object: o, group: o.GetNamespace() + "/" + name}
	if resource == "taskruns" {
		run := apiserver.As[crds.TaskRun](o)
		r.running, r.waiting = run.Status.TaskSpec != nil && !run.IsDone(), run.Succeeded().Reason == crds.ReasonQueued && run.Spec.Status == ""
	} else {
		run := apiserver.As[crds.PipelineRun](o)
		r.running, r.waiting = run.Status.PipelineSpec != nil && !run.IsDone(), run.Succeeded().Reason == crds.ReasonQueued && run.Spec.Status == ""
	}
	r.running = r.running && o.GetDeletionTimestamp() == nil
	return r
}

// groupRuns returns the existing runs that belong to any concurrency group. A run whose labels were removed no longer belongs to one.
func (f *Facts) groupRuns() (all []groupRun) {
	add := func(resource string, run *Run) {
		if r := asGroupRun(resource, run.Last); r.group != "" && !run.Deleted && len(r.GetLabels()) > 0 {
			all = append(all, r)
		}
	}
	for _, run := range f.Runs {
		add("taskruns", run)
	}
	for _, run := range f.PipelineRuns {
		add("pipelineruns", &run.Run)
	}
	return all
}

// stepOwner returns the top-level run that owns pod o, if the pod is running a step and that run is in a concurrency group.
func (f *Facts) stepOwner(resource string, o *apiserver.Object) groupRun {
	if o == nil || resource != "pods" {
		return groupRun{}
	}
	pod, owner := apiserver.As[corev1.Pod](o), metav1.GetControllerOf(o)
	runsStep := slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return strings.HasPrefix(s.Name, "step-") && s.State.Running != nil
	})
	if !runsStep || stepsEnded(pod) || pod.Labels["tekton.dev/taskRun"] == "" || owner == nil || f.Runs[owner.UID] == nil {
		return groupRun{}
	}
	resource, run := "taskruns", f.Runs[owner.UID].Last
	for parent := f.parent(run); parent != nil; parent = f.parent(run) {
		resource, run = "pipelineruns", parent.Last
	}
	return asGroupRun(resource, run)
}

// withinLimit checks invariant I17: a concurrency group never has more running runs than its limit.
func withinLimit(f *Facts, report report) Check {
	pods := map[types.NamespacedName]*apiserver.Object{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		if e.Resource == "pods" && e.Committed() {
			pods[e.Key] = e.After
		}
		run := asGroupRun(e.Resource, e.After)
		if !e.Committed() || !run.running || asGroupRun(e.Resource, e.Before).running {
			return
		}
		limit, _ := strconv.Atoi(run.GetAnnotations()[crds.AnnotationConcurrencyLimit])
		running := map[types.UID]bool{}
		for _, r := range f.groupRuns() {
			if r.group == run.group && r.running {
				running[r.GetUID()] = true
			}
		}
		for _, pod := range pods {
			if r := f.stepOwner("pods", pod); r.group == run.group && len(r.GetLabels()) > 0 {
				running[r.GetUID()] = true
			}
		}
		if len(running) > limit {
			report("starting %s makes %d running runs in group %s, whose limit is %d", e.Key, len(running), run.group, limit)
		}
	}}
}

// mayStillJoin reports whether a run that is waiting for a remote Task or Pipeline could later join the concurrency group. That is possible if
// the run is annotated with the group, or could inherit the annotation from the remote definition.
func mayStillJoin(resource string, o *apiserver.Object, group string) bool {
	if o == nil || o.GetDeletionTimestamp() != nil || stateOf(resource, o).cancelled {
		return false
	}
	var reason string
	inherits := true
	if resource == "taskruns" {
		reason = apiserver.As[crds.TaskRun](o).Succeeded().Reason
	} else {
		reason = apiserver.As[crds.PipelineRun](o).Succeeded().Reason
		inherits = reason == string(crds.PipelineRunReasonResolvingPipelineRef) // a PipelineRun inherits a group only from its Pipeline
	}
	named := o.GetAnnotations()[crds.AnnotationConcurrencyGroup]
	return strings.HasPrefix(reason, "Resolving") && (named == "" && inherits || named == group)
}

// releases reports whether a write unblocks a queued run that was waiting for an older run to resolve its remote Task or Pipeline. The wait ends when
// the older run gets its queue label or can no longer join the concurrency group.
func releases(e apiserver.Exchange, queued groupRun) bool {
	const label = "millrace.dev/queue"
	group := queued.GetAnnotations()[crds.AnnotationConcurrencyGroup]
	if e.Key.Namespace != queued.GetNamespace() || e.Before.GetUID() == queued.GetUID() ||
		e.Before.GetCreationTimestamp().After(queued.GetCreationTimestamp().Time) || !mayStillJoin(e.Resource, e.Before, group) {
		return false
	}
	return !mayStillJoin(e.Resource, e.After, group) || e.Before.GetLabels()[label] != e.After.GetLabels()[label]
}

// noStarvation checks invariant I18: once faults have stopped, a queued run starts promptly when its concurrency group has a free slot and no older
// run is still resolving its remote Task or Pipeline.
func noStarvation(f *Facts, report report) Check {
	const maxDelay = 10 * time.Second
	freed := map[string]time.Time{}
	var recent []apiserver.Exchange // the writes to runs in the last ten seconds
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if e.Committed() && e.Before != nil && (e.Resource == "taskruns" || e.Resource == "pipelineruns") {
				for recent = append(recent, e); e.At.Sub(recent[0].At) > maxDelay; {
					recent = recent[1:]
				}
			}
			switch was, is := asGroupRun(e.Resource, e.Before), asGroupRun(e.Resource, e.After); {
			case !e.Committed():
			case e.Resource == "pods":
				if r := f.stepOwner(e.Resource, e.Before); r.group != "" && f.stepOwner(e.Resource, e.After).group == "" {
					freed[r.group] = e.At
				}
			case was.running && !is.running:
				freed[was.group] = e.At
			case was.waiting && is.running && f.recoveredBy(e.At) && e.At.Sub(freed[is.group]) > maxDelay &&
				!slices.ContainsFunc(recent, func(write apiserver.Exchange) bool { return releases(write, is) }):
				report("%s started over %s after a slot became free", e.Key, maxDelay)
			}
		},
		OnEnd: func() {
			for _, r := range f.groupRuns() {
				if r.waiting {
					report("%s is still queued", r.Key())
				}
			}
		},
	}
}
