package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/runmessage"
	"millrace/internal/formats/runwarning"
)

// A pipeline builds the tasks of one PipelineRun.
type pipeline struct {
	*builder
	run     *crds.PipelineRun
	now     time.Time
	started bool

	// These maps are keyed by pipeline task.
	runs    map[string][]child
	skipped map[string]crds.SkippedTask
	reused  rerunplan.Children
	built   map[string]*Task
}

// A child is a run of a pipeline task. object is nil if the run has been deleted.
type child struct {
	crds.ChildStatusReference
	object metav1.Object
}

func (b *builder) pipelineRun(pr *crds.PipelineRun, ready, now time.Time) *Task {
	t := newRunTask(crds.KindPipelineRun, pr.Succeeded())
	t.failedFirst, t.warnings = pr.Status.Annotations[crds.StatusFailedFirst], runwarning.Of(pr.Status.Annotations)
	t.startTimeline(ready, pr)
	// A child that outlives its run, such as an abandoned CustomRun, does not stretch the timeline.
	end := latest(t.end, endOf(pr.Succeeded(), pr.Status.CompletionTime, now))
	t.extend(Queueing, earliest(end, cmp.Or(timeOf(pr.Status.StartTime), end)))

	p := &pipeline{builder: b, run: pr, now: end, runs: b.childrenByTask(pr), skipped: map[string]crds.SkippedTask{}, built: map[string]*Task{}}
	p.started = len(p.runs) > 0 || pr.HasStarted() && !isQueueReason(t.Reason)
	for _, skip := range pr.Status.SkippedTasks {
		p.skipped[skip.Name] = skip
	}
	if plan, err := rerunplan.Stored(pr); err == nil { // the controller reports a damaged plan in the condition
		p.reused = plan.Reused
	}
	var ordered []*Task
	t.Tasks, ordered = p.tasks(t.end)
	t.followCriticalPath(p.criticalCandidates(ordered))
	t.end = latest(t.end, end)

	switch {
	case t.State == Running && !p.started:
		t.State, t.Detail = Queued, queueDetail(t, pr, pr.IsPending(), pr.Spec.ManagedBy)
	case t.State == Failed && !hasFailure(t):
		t.failure = newFailure(t)
	case t.State == Cancelled:
		t.Detail = cancelDetail(pr.Annotations[crds.AnnotationStatusMessage])
	}
	for _, result := range pr.Status.Results {
		t.results = append(t.results, crds.TaskRunResult{Name: result.Name, Value: result.Value})
	}
	return t
}

func isQueueReason(reason string) bool {
	return reason == crds.ReasonQueued || reason == string(crds.PipelineRunReasonPending) || strings.HasPrefix(reason, "Resolving")
}

func hasFailure(t *Task) bool {
	return slices.ContainsFunc(t.Tasks, func(child *Task) bool {
		return child.State == Failed && (child.failure != nil || hasFailure(child))
	})
}

// childrenByTask returns the children in the run's status, and those that it does not list yet.
func (b *builder) childrenByTask(pr *crds.PipelineRun) map[string][]child {
	type key struct{ kind, name string }
	owned := map[key]metav1.Object{}
	for _, object := range b.children[pr.Name] {
		if metav1.IsControlledBy(object, pr) {
			owned[key{kind: runspec.Kind(object), name: object.GetName()}] = object
		}
	}
	byTask := map[string][]child{}
	for _, ref := range pr.Status.ChildReferences {
		k := key{kind: ref.Kind, name: ref.Name}
		byTask[ref.PipelineTaskName] = append(byTask[ref.PipelineTaskName], child{ChildStatusReference: ref, object: owned[k]})
		delete(owned, k)
	}
	for k, object := range owned {
		task := object.GetLabels()[crds.LabelPipelineTask]
		byTask[task] = append(byTask[task], child{Kind: k.kind, Name: k.name, object: object})
	}
	return byTask
}

// tasks returns the pipeline's tasks twice: as declared, and in dependency order.
func (p *pipeline) tasks(start time.Time) (declared, ordered []*Task) {
	spec := cmp.Or(p.run.Status.PipelineSpec, p.run.Spec.PipelineSpec, &crds.PipelineSpec{})
	g, _ := graph.Draw(spec, field.NewPath("spec")) // the run's condition reports an invalid graph
	declared = make([]*Task, len(g.Nodes))
	rest := make([]int, len(g.Nodes)) // finally tasks and cycles are not in g.Order
	for i := range rest {
		rest[i] = i
	}
	var beforeFinally []*Task
	for _, i := range slices.Concat(g.Order, rest) {
		if declared[i] != nil {
			continue
		}
		node, needs := &g.Nodes[i], beforeFinally
		if !node.Final {
			needs = nil
			for _, need := range node.Needs {
				if declared[need] != nil {
					needs = append(needs, declared[need])
				}
			}
		}
		t := p.task(node, needs, readyAt(needs, start))
		t.Name, t.Finally, t.needs = node.Name, node.Final, p.criticalCandidates(needs)
		declared[i], p.built[node.Name], ordered = t, t, append(ordered, t)
		if !node.Final {
			beforeFinally = ordered
		}
	}
	return declared, ordered
}

// readyAt returns when the last of needs completed, or zero if that is unknown or in the future.
func readyAt(needs []*Task, start time.Time) time.Time {
	for _, need := range needs {
		if need.end.IsZero() || !need.State.done() {
			return time.Time{}
		}
		start = latest(start, need.end)
	}
	return start
}

// criticalCandidates returns the tasks that may end a critical path. With fail fast, the failure
// determined when the cancelled tasks completed. So a cancelled task is a candidate only if the run
// then waited for it, and its path leads back through the failure.
func (p *pipeline) criticalCandidates(tasks []*Task) []*Task {
	cause := p.failFastCause(tasks)
	if cause == nil {
		return tasks
	}
	var candidates []*Task
	for _, t := range tasks {
		if t.State == Cancelled && !t.Finally {
			if !t.end.After(cause.end) {
				continue
			}
			t.needs = []*Task{cause}
		}
		if t.State != Skipped {
			candidates = append(candidates, t)
		}
	}
	return candidates
}

// failFastCause returns the task whose failure made the run fail fast, or nil. If that task is not in the list, it returns the
// listed task that failed first. That happens, for example, when the list holds the combinations of a matrix.
func (p *pipeline) failFastCause(tasks []*Task) *Task {
	name := p.run.Status.Annotations[crds.StatusFailedFirst]
	if name == "" {
		return nil
	}
	var cause *Task
	for _, t := range tasks {
		switch {
		case t.State != Failed || t.Finally:
		case t == p.built[name]:
			return t
		case cause == nil || t.end.Before(cause.end):
			cause = t
		}
	}
	return cause
}

func (p *pipeline) task(node *graph.Node, needs []*Task, ready time.Time) *Task {
	runs, reused := p.runs[node.Name], p.reused[node.Name]
	switch {
	case len(runs)+len(reused) == 0:
		return p.taskWithoutRun(node, needs, ready)
	case node.Matrix != nil:
		return p.matrix(node, needs, ready)
	case len(runs) == 0:
		return reusedTask(reused[0], ready)
	default:
		return p.childTask(node, runs[0], ready)
	}
}

func (p *pipeline) childTask(node *graph.Node, c child, ready time.Time) *Task {
	var t *Task
	var params crds.Params
	switch run := c.object.(type) {
	case *crds.TaskRun:
		t, params = p.taskRun(run, ready, p.now), run.Spec.Params
	case *crds.CustomRun:
		t, params = customRun(run, ready, p.now), run.Spec.Params
	case *crds.PipelineRun:
		t, params = p.pipelineRun(run, ready, p.now), run.Spec.Params
	default:
		t = &Task{Kind: c.Kind, RunName: c.Name, State: Deleted, Detail: c.Kind + " " + c.Name + " has been deleted"}
	}
	isIgnorable := !runmessage.SaysParentTimedOut(t.Message) && !crds.IsWorkspaceFailure(t.Reason)
	if t.State == Failed && node.OnError == crds.PipelineTaskContinue && isIgnorable {
		t.State = Ignored // only some failures get the reason FailureIgnored
	}
	if p.run.IsDone() && !t.State.done() {
		t.outliveRun(c.object)
	}
	t.DisplayName = c.DisplayName
	if node.Matrix != nil {
		t.Matrix = rerunplan.MatrixValues(node.Matrix, params)
	}
	return t
}

// outliveRun updates t when its child run is still unfinished after the PipelineRun has completed. That can happen because
// a PipelineRun that times out or is cancelled does not wait for its children.
func (t *Task) outliveRun(run metav1.Object) {
	if run, ok := run.(interface{ IsCancelled() bool }); !ok || !run.IsCancelled() {
		t.Detail = joinNonEmpty("; ", t.Detail, "the run completed without cancelling it")
		return
	}
	t.markCancelled()
	t.Detail = "its controller has not confirmed the cancellation"
}

// markCancelled marks t and its unfinished steps and descendants as Cancelled.
// However, a waiting task that has no run yet becomes NotRun, and a waiting step becomes Skipped.
func (t *Task) markCancelled() {
	switch {
	case t.State.done():
		return
	case t.State == Waiting && t.Kind == "":
		t.State = NotRun
	default:
		t.State = Cancelled
	}
	t.Detail = ""
	for _, step := range t.Steps {
		switch step.State {
		case Running:
			step.State = Cancelled
		case Waiting:
			step.State = Skipped
		default:
		}
	}
	for _, child := range t.Tasks {
		child.markCancelled()
	}
}

func reusedTask(c rerunplan.Child, ready time.Time) *Task {
	t := &Task{State: Reused, Reason: c.Reason, RunName: c.Name, Detail: "from PipelineRun " + c.PipelineRun, end: ready, results: c.Results}
	if c.Failed {
		t.Detail += ", where its failure was ignored"
	}
	return t
}

// taskWithoutRun describes a task, or the rest of a matrix, that has not started.
func (p *pipeline) taskWithoutRun(node *graph.Node, needs []*Task, ready time.Time) *Task {
	if skip, ok := p.skipped[node.Name]; ok {
		return &Task{State: Skipped, Reason: string(skip.Reason), When: skip.WhenExpressions, Detail: p.skipDetail(node, skip, needs), end: ready}
	}
	if p.run.IsDone() {
		return &Task{State: NotRun}
	}
	t := &Task{State: Waiting}
	unfinished := namesOf(needs, func(need *Task) bool { return !need.State.done() })
	switch {
	case !p.started:
		t.Detail = "for the run to start"
	case len(unfinished) > 0 && node.Final:
		t.Detail = "for the tasks before finally"
	case len(unfinished) > 0:
		t.Detail = "for " + collect.List(unfinished)
	default:
		t.Detail = p.limitDetail(node)
		if t.end = ready; !ready.IsZero() {
			t.extend(Queueing, p.now)
		}
	}
	return t
}

// limitDetail explains why a task whose dependencies have completed has no run.
func (p *pipeline) limitDetail(node *graph.Node) string {
	var limits []string
	if value := p.run.Status.Annotations[crds.AnnotationMaxParallel]; value != "" {
		limits = append(limits, "max-parallel="+value)
	}
	matrixLimits, _ := crds.ParseMatrixMaxParallel(p.run.Status.Annotations[crds.AnnotationMatrixMaxParallel]) // no value means no limit
	if n := matrixLimits.For(node.Name); n > 0 && node.Matrix != nil {
		limits = append(limits, "matrix-max-parallel="+strconv.Itoa(n))
	}
	if len(limits) == 0 {
		return "for the controller to start it"
	}
	return "for a free slot (" + strings.Join(limits, ", ") + ")"
}

func (p *pipeline) skipDetail(node *graph.Node, skip crds.SkippedTask, needs []*Task) string {
	// When a run stops, it overwrites the reasons of earlier skips, but keeps their expressions.
	if detail := whenDetail(skip); detail != "" {
		return detail
	}
	var causes []string
	switch skip.Reason {
	case crds.SkippingReasonParentTasks:
		causes = namesOf(needs, func(need *Task) bool { return need.State == Skipped })
	case crds.SkippingReasonStopping:
		return "another task failed or was cancelled"
	case crds.SkippingReasonMissingResults:
		for _, ref := range slices.Concat(node.Refs, node.WhenRefs) {
			if ref.Result != "" && !p.hasResult(ref.Task, ref.Result) {
				causes = append(causes, ref.Task+"."+ref.Result)
			}
		}
		slices.Sort(causes)
	default:
	}
	return joinNonEmpty(": ", string(skip.Reason), collect.List(slices.Compact(causes)))
}

// whenDetail shows the when expressions that made a task skip, or returns "" if none did.
func whenDetail(skip crds.SkippedTask) string {
	var isFalse, unknown []string
	for _, w := range skip.WhenExpressions {
		switch text := fmt.Sprintf("%q %s [%s]", w.Input, w.Operator, strings.Join(collect.Map(w.Values, strconv.Quote), ", ")); {
		case w.CEL != "":
			unknown = append(unknown, w.CEL)
		case strings.Contains(text, "$("):
			unknown = append(unknown, text)
		case slices.Contains(w.Values, w.Input) != (w.Operator == crds.WhenIn):
			isFalse = append(isFalse, text)
		}
	}
	if len(isFalse) == 0 && skip.Reason == crds.SkippingReasonWhen {
		isFalse = unknown
	}
	if len(isFalse) == 0 {
		return ""
	}
	return "when " + strings.Join(isFalse, " and ") + " is false"
}

func (p *pipeline) hasResult(task, name string) bool {
	t := p.built[task]
	return t != nil && slices.ContainsFunc(t.results, func(result crds.TaskRunResult) bool { return result.Name == name })
}

func namesOf(tasks []*Task, keep func(*Task) bool) []string {
	var names []string
	for _, t := range tasks {
		if keep(t) {
			names = append(names, t.Name)
		}
	}
	return names
}
