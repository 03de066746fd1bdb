package simulation

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// A Run is the history of one TaskRun, CustomRun or PipelineRun.
type Run struct {
	Key       types.NamespacedName
	UID       types.UID
	Completed time.Time // zero until it completes
	Deleted   bool
	Pods      []*Pod // the pods of a TaskRun, oldest first

	resource string
	last     *apiserver.Object // the latest version, also after the deletion
	expect   Expect
	// disturbances lists the faults and user actions that may legitimately change the run's outcome.
	disturbances []string
	claims       int // number of PVCs created for the run

	created   time.Time
	cancelled time.Time // when the controller cancelled it, or zero
	ended     time.Time // when it completed or was deleted, or zero
	final     runState  // the run's state at completion; zero if the run was deleted before completing

	parent *Run   // the PipelineRun that created this run, or nil
	task   string // its pipeline task; copied from the label at creation, because a fault may remove the label later
	late   bool   // its create request was in flight when the parent completed

	children        []*Run // in order of creation
	quotaRejections []quotaRejection

	visibility
}

// String returns the run's namespace and name.
func (r *Run) String() string { return r.Key.String() }

func (r *Run) taskRun() *crds.TaskRun         { return apiserver.As[crds.TaskRun](r.last) }
func (r *Run) pipelineRun() *crds.PipelineRun { return apiserver.As[crds.PipelineRun](r.last) }
func (r *Run) state() runState                { return stateOf(r.last) }
func (r *Run) hasEnded() bool                 { return !r.ended.IsZero() }

// unfinishedAfter reports whether the run had not ended by time t.
func (r *Run) unfinishedAfter(t time.Time) bool { return r.ended.IsZero() || r.ended.After(t) }

// progress describes the run for a failure message, as "completed after DURATION (CONDITION)" or "has not completed (CONDITION)".
func (r *Run) progress() string {
	if r.Completed.IsZero() {
		return fmt.Sprintf("has not completed (%s)", r.state())
	}
	return fmt.Sprintf("completed after %s (%s)", r.Completed.Sub(r.created), r.state())
}

// completedWithin reports whether the run completed at most d after its creation.
func (r *Run) completedWithin(d time.Duration) bool {
	return !r.Completed.IsZero() && r.Completed.Sub(r.created) <= d
}

func isRunResource(resource string) bool { return isReconciled(resource) || resource == "customruns" }

// isReconciled reports whether the controller has a reconciler for the resource.
func isReconciled(resource string) bool { return resource == "taskruns" || resource == "pipelineruns" }

// A runState holds what one version of a TaskRun, CustomRun or PipelineRun has in common with the other kinds.
type runState struct {
	crds.Condition // the Succeeded condition

	done, failed bool
	resolved     bool   // the status holds the spec of its Task or Pipeline
	cancelled    bool   // spec.status asks the run to stop
	why          string // the cancellation message
}

// stateOf returns the state of a run. It is zero for nil and for other kinds of object.
func stateOf(o *apiserver.Object) (s runState) {
	if o == nil {
		return s
	}
	switch o.GetKind() {
	case crds.KindTaskRun:
		run := apiserver.As[crds.TaskRun](o)
		s = runState{Condition: run.Succeeded(), resolved: run.Status.TaskSpec != nil, cancelled: run.IsCancelled(), why: string(run.Spec.StatusMessage)}
	case crds.KindCustomRun:
		run := apiserver.As[crds.CustomRun](o)
		s = runState{Condition: run.Succeeded(), cancelled: run.IsCancelled(), why: string(run.Spec.StatusMessage)}
	case crds.KindPipelineRun:
		run := apiserver.As[crds.PipelineRun](o)
		s = runState{Condition: run.Succeeded(), resolved: run.Status.PipelineSpec != nil, cancelled: run.Spec.Status != ""}
		s.why = run.Annotations["millrace.dev/status-message"]
	}
	s.failed = s.Status == corev1.ConditionFalse
	s.done = s.failed || s.Status == corev1.ConditionTrue
	return s
}

func (s runState) String() string {
	return fmt.Sprintf("Succeeded=%s, reason %q, message %q", s.Status, s.Reason, s.Message)
}

// seeRun records a committed write of a run.
func (f *Facts) seeRun(e apiserver.Exchange) {
	if e.Before == nil {
		f.addRun(e)
		return
	}
	run := f.runs[e.Before.GetUID()]
	if run == nil {
		return
	}
	was, is := stateOf(e.Before), stateOf(e.After)
	if is.done && run.Completed.IsZero() {
		f.seeCompletion(run, e)
		run.Completed = e.At
	}
	if is.cancelled && !was.cancelled && isController(e.Actor) {
		run.cancelled = e.At
	}
	if !run.hasEnded() && (is.done || e.After == nil) {
		run.ended, run.final = e.At, is
	}
	if run.Deleted = e.After == nil; !run.Deleted {
		run.seeUpdate(e)
	}
	run.writtenBy(e.Actor)
}

func (f *Facts) addRun(e apiserver.Exchange) {
	run := &Run{Key: e.Key, UID: e.After.GetUID(), resource: e.Resource, last: e.After, expect: expectation(e.After), created: e.At}
	f.runs[run.UID] = run
	switch e.Resource {
	case "taskruns":
		f.TaskRuns = append(f.TaskRuns, run)
	case "pipelineruns":
		f.PipelineRuns, run.shownTo = append(f.PipelineRuns, run), map[string]bool{}
	}
	if p := f.ownerOf(e.After); p != nil {
		run.parent, run.task = p, e.After.GetLabels()["tekton.dev/pipelineTask"]
		run.expect = p.expect.ofChild(e.Resource) // ignore the child's own expectAnnotation, which is a copy of the parent's
		run.late = !p.Completed.IsZero() && e.Sent.Before(p.Completed)
		f.seeCreation(run, e)
		p.children = append(p.children, run)
	}
}

func (r *Run) seeUpdate(e apiserver.Exchange) {
	r.last = e.After
	if !isController(e.Actor) && e.Before.GetGeneration() != e.After.GetGeneration() {
		r.disturb("its spec was changed")
	}
	// A run may give up on the admission of a remote definition, but only after the resolution timeout.
	if s := stateOf(e.After); s.failed && r.Completed.Sub(r.created) >= time.Minute &&
		strings.Contains(s.Message, "dry-run create") && strings.Contains(s.Message, "because it is being terminated") {
		r.disturb("its namespace was terminating")
	}
	if r.resource != "taskruns" {
		return
	}
	if failedForRejection(r.taskRun().Succeeded()) {
		r.disturb("its pod was rejected")
	}
}

// attemptsOf returns the status of each attempt of a TaskRun, including the current one.
func attemptsOf(run *crds.TaskRun) []crds.TaskRunStatus {
	return append(slices.Clip(run.Status.RetriesStatus), run.Status)
}

// disturb records a fault or user action that allows the run to have an unexpected outcome. It does nothing if r is nil.
func (r *Run) disturb(kinds ...string) {
	if r != nil {
		r.disturbances = append(r.disturbances, kinds...)
	}
}

// isDisturbed reports whether a fault or user action may have changed the outcome of the run or of any of its descendants.
func (r *Run) isDisturbed() bool {
	return len(r.disturbances) > 0 || slices.ContainsFunc(r.children, func(c *Run) bool { return c.Deleted || c.isDisturbed() })
}

// disturbNext allows a recreated run to have an unexpected outcome after a fault on the old run's pod, because both runs use the same pod name.
func (f *Facts) disturbNext(key types.NamespacedName, gone types.UID, kind string) {
	for _, run := range f.TaskRuns {
		if run.Key == key && run.UID != gone && !run.hasEnded() {
			run.disturb(kind)
		}
	}
}

// withoutTask is called while a fault has deleted all Tasks. It allows unfinished runs that still need to resolve a taskRef to fail.
func (f *Facts) withoutTask() {
	const kind = "its Task was not there"
	for _, run := range slices.Concat(f.TaskRuns, f.PipelineRuns) {
		if !run.hasEnded() && !slices.Contains(run.disturbances, kind) && run.needsTask() {
			run.disturb(kind)
		}
	}
}

// needsTask reports whether the controller may still need to fetch a Task for the run. It may fetch the Tasks of a PipelineRun again at any time.
func (r *Run) needsTask() bool {
	if r.resource == "taskruns" {
		return r.taskRun().Spec.TaskRef != nil && !r.state().resolved
	}
	return len(r.spec().Tasks) == 0 || strings.Contains(text(r.spec()), `"taskRef"`)
}

// startOfPod is the time allowed for the containers of one pod to start.
const startOfPod = 15 * time.Second

// allowance returns how long a TaskRun or PipelineRun may take: its steps, one pod start per possible attempt or child, and delays from node faults.
func (r *Run) allowance() time.Duration {
	if r.resource == "taskruns" {
		return r.expect.Work + time.Duration(1+r.taskRun().Spec.Retries)*startOfPod + r.lostTime()
	}
	total := r.expect.Work
	for _, n := range r.expect.Runs {
		total += time.Duration(n) * startOfPod
	}
	for _, c := range r.children {
		if c.resource == "pipelineruns" {
			total += time.Duration(len(c.children))*startOfPod + c.allowance()
		} else {
			total += c.lostTime()
		}
	}
	return total
}

// lostTime returns the extra time that the run is allowed because of node faults: three minutes for each fault that affected it.
func (r *Run) lostTime() time.Duration {
	return time.Duration(count(r.disturbances, kubelet.IsNodeFault)) * 3 * time.Minute
}

// filtered returns the elements that match.
func filtered[T any](all []T, matches func(T) bool) []T {
	return collect.Filter(all, func(v T) bool { return matches(v) })
}

// count returns the number of elements that match.
func count[T any](all []T, matches func(T) bool) int { return len(filtered(all, matches)) }
