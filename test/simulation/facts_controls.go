package simulation

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// ExpectedControls are the fail-fast, parallelism and retry settings that must apply to a run. The workload specifies
// them separately from the annotations, so the invariants do not depend on the controller's parsing or inheritance.
type ExpectedControls struct {
	FailFast          bool        `json:"failFast,omitempty"`
	MaxParallel       int         `json:"maxParallel,omitempty"`
	MatrixMaxParallel int         `json:"matrixMaxParallel,omitempty"`
	Retry             RetryPolicy `json:"retry,omitzero"` // applies to the TaskRun, or to the pipeline task that has retries
	// Invalid names a pipeline task that must fail validation, because it uses a result that earlier tasks do not provide.
	Invalid string `json:"invalid,omitempty"`
}

// inherited returns the settings expected on a child run. A child does not inherit its parent's parallelism limits.
func (c *ExpectedControls) inherited() *ExpectedControls {
	if c == nil {
		return nil
	}
	return &ExpectedControls{FailFast: c.FailFast, Retry: c.Retry}
}

// A RetryPolicy specifies which failures are retried, and when.
type RetryPolicy struct {
	On      []string      `json:"on,omitempty"` // the failure reasons and exit codes to retry; empty retries every failure
	Backoff time.Duration `json:"backoff,omitempty"`
}

func (p RetryPolicy) retries(causes ...string) bool {
	return len(p.On) == 0 || slices.ContainsFunc(causes, func(cause string) bool { return slices.Contains(p.On, cause) })
}

func (p RetryPolicy) annotations() map[string]string {
	all := map[string]string{}
	if len(p.On) > 0 {
		all[crds.AnnotationRetryOn] = strings.Join(p.On, ", ")
	}
	if p.Backoff > 0 {
		all[crds.AnnotationRetryBackoff] = p.Backoff.String()
	}
	return all
}

// ControlCounts counts how often fail-fast, parallelism limits, retry policies and quotas took effect in a simulation.
type ControlCounts struct {
	FailedFast int // child runs cancelled by fail-fast
	RunFull    int // times that a PipelineRun reached its parallelism limit
	MatrixFull int // times that a matrix reached its parallelism limit
	Delayed    int // retries after a backoff
	NotRetried int // failures that were not retried because the retry policy did not list their cause

	TaskRunsOverQuota, PodsOverQuota, PVCsOverQuota int // create requests that a ResourceQuota rejected
}

// Add adds other's counts.
func (c *ControlCounts) Add(other ControlCounts) {
	c.FailedFast += other.FailedFast
	c.RunFull += other.RunFull
	c.MatrixFull += other.MatrixFull
	c.Delayed += other.Delayed
	c.NotRetried += other.NotRetried
	c.TaskRunsOverQuota += other.TaskRunsOverQuota
	c.PodsOverQuota += other.PodsOverQuota
	c.PVCsOverQuota += other.PVCsOverQuota
}

func isRunResource(resource string) bool {
	return resource == "taskruns" || resource == "pipelineruns" || resource == "customruns"
}

// A runState holds the state that TaskRuns, CustomRuns and PipelineRuns have in common.
type runState struct {
	neverIgnored bool
	done, failed bool
	cancelled    bool   // spec.status asks the run to stop
	why          string // the cancellation message
}

func stateOf(resource string, o *apiserver.Object) (s runState) {
	var c crds.Condition
	switch {
	case o == nil:
		return s
	case resource == "taskruns":
		run := apiserver.As[crds.TaskRun](o)
		c, s.cancelled, s.why = run.Succeeded(), run.IsCancelled(), string(run.Spec.StatusMessage)
	case resource == "customruns":
		run := apiserver.As[crds.CustomRun](o)
		c, s.cancelled, s.why = run.Succeeded(), run.IsCancelled(), string(run.Spec.StatusMessage)
	default:
		run := apiserver.As[crds.PipelineRun](o)
		c, s.cancelled, s.why = run.Succeeded(), run.Spec.Status != "", run.Annotations["millrace.dev/status-message"]
	}
	s.failed = c.Status == corev1.ConditionFalse
	s.neverIgnored = crds.IsWorkspaceFailure(c.Reason)
	s.done = s.failed || c.Status == corev1.ConditionTrue
	return s
}

// A childHistory records when a child run was created, cancelled and ended. Each time is zero until that happens.
type childHistory struct {
	created      time.Time
	cancelled    time.Time // when the controller cancelled the child run
	ended        time.Time // when the child run completed or was deleted
	failed       bool      // the child run completed unsuccessfully, which includes cancellation
	neverIgnored bool      // the child run could not move its workspace files
	stopped      bool      // a user or the controller had cancelled the child run
}

func (h *childHistory) record(e apiserver.Exchange) {
	was, is := stateOf(e.Resource, e.Before), stateOf(e.Resource, e.After)
	if is.cancelled && !was.cancelled && isController(e.Actor) {
		h.cancelled = e.At
	}
	if h.ended.IsZero() && (is.done || e.After == nil) {
		h.ended, h.failed, h.stopped, h.neverIgnored = e.At, is.failed, is.cancelled, is.neverIgnored
	}
}

// ignoredBy reports whether the task's onError applies to the child's failure.
func (h *childHistory) ignoredBy(t crds.PipelineTask) bool {
	return t.OnError == crds.PipelineTaskContinue && !h.neverIgnored
}

// unfinishedAfter reports whether the child had not ended by time t.
func (h *childHistory) unfinishedAfter(t time.Time) bool { return h.ended.IsZero() || h.ended.After(t) }

// recoveredBy reports whether, at time t, fault injection is over and the controller has had time to recover.
func (f *Facts) recoveredBy(t time.Time) bool {
	return f.faultless || !f.FaultsEnd.IsZero() && t.Sub(f.FaultsEnd) > recoveryTime
}

// controlledRuns returns the PipelineRuns whose fail-fast, parallelism and retry behaviour is checked, ordered by UID.
func (f *Facts) controlledRuns() (all []*PipelineRun) {
	for _, uid := range slices.Sorted(maps.Keys(f.PipelineRuns)) {
		if p := f.PipelineRuns[uid]; p.Expect.Controls != nil {
			all = append(all, p)
		}
	}
	return all
}

// controlledChild returns the child run that an API call changes, and its parent. It ignores parents whose Expect.Controls is nil.
func (f *Facts) controlledChild(e apiserver.Exchange) (*PipelineRun, *Child) {
	if !isRunResource(e.Resource) || !e.Committed() || e.After == nil {
		return nil, nil
	}
	if p := f.parent(e.After); p != nil && p.Expect.Controls != nil {
		return p, p.Children[e.After.GetUID()]
	}
	return nil, nil
}

// orderedChildren returns the children in the order of their creation.
func (p *PipelineRun) orderedChildren() []*Child {
	return slices.SortedFunc(maps.Values(p.Children), func(a, b *Child) int {
		return cmp.Or(a.created.Compare(b.created), byName(a.Key, b.Key))
	})
}

// task returns a pipeline task and its position. finally tasks come last.
func (p *PipelineRun) task(name string) (t crds.PipelineTask, position int) {
	spec := specOf(p)
	for i, t := range slices.Concat(spec.Tasks, spec.Finally) {
		if t.Name == name {
			return t, i
		}
	}
	return t, -1
}

func (p *PipelineRun) isFinally(task string) bool {
	_, position := p.task(task)
	return position >= len(specOf(p).Tasks)
}

// interruptedBy reports whether the run may have been cancelled, stopped, deleted or timed out by time t.
func (p *PipelineRun) interruptedBy(t time.Time) bool {
	run := apiserver.As[crds.PipelineRun](p.Last)
	if p.Deleted && p.Completed.IsZero() || run.Spec.Status != "" {
		return true
	}
	limits := run.Spec.Timeouts
	if limits == nil || run.Status.StartTime == nil {
		return false
	}
	expired := func(since *metav1.Time, limit *metav1.Duration) bool {
		return since != nil && limit != nil && limit.Duration > 0 && t.Sub(since.Time) >= limit.Duration
	}
	forTasks := cmp.Or(limits.Tasks, limits.Pipeline)
	if limits.Tasks == nil && limits.Pipeline != nil && limits.Finally != nil {
		forTasks = duration(limits.Pipeline.Duration - limits.Finally.Duration)
	}
	return expired(run.Status.StartTime, forTasks) || expired(run.Status.FinallyStartTime, limits.Finally)
}

// leafRun returns the TaskRun or CustomRun with this UID, or nil.
func (f *Facts) leafRun(uid types.UID) *Run { return cmp.Or(f.Runs[uid], f.customRuns[uid]) }

func (f *Facts) seeCustomRun(e apiserver.Exchange) {
	done := func(o *apiserver.Object) bool { return stateOf(e.Resource, o).done }
	if e.Before == nil {
		f.customRuns[e.After.GetUID()] = new(newRun(e))
	} else if run := f.customRuns[e.Before.GetUID()]; run != nil {
		run.see(e, done)
	}
	f.seeChild(e, done)
}
