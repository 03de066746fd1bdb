package simulation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// This file answers questions about a PipelineRun and its children.

// spec returns the resolved or embedded pipeline spec of a PipelineRun.
func (r *Run) spec() crds.PipelineSpec {
	return *cmp.Or(r.pipelineRun().Status.PipelineSpec, r.pipelineRun().Spec.PipelineSpec, &crds.PipelineSpec{})
}

func tasksOf(spec crds.PipelineSpec) []crds.PipelineTask {
	return slices.Concat(spec.Tasks, spec.Finally)
}

func hasName(name string) func(crds.PipelineTask) bool {
	return func(t crds.PipelineTask) bool { return t.Name == name }
}

// taskNamed returns the named task and its position in the pipeline. The finally tasks are numbered last. The position is -1 if there is no such task.
func taskNamed(spec crds.PipelineSpec, name string) (t crds.PipelineTask, position int) {
	tasks := tasksOf(spec)
	if position = slices.IndexFunc(tasks, hasName(name)); position >= 0 {
		t = tasks[position]
	}
	return t, position
}

// isFinally reports whether the named task is a finally task of the PipelineRun.
func (r *Run) isFinally(task string) bool {
	return slices.ContainsFunc(r.spec().Finally, hasName(task))
}

// predecessorsOf returns the tasks that must complete before the given task starts.
func predecessorsOf(spec crds.PipelineSpec, task string) (names []string) {
	t, position := taskNamed(spec, task)
	definition := text(t)
	for _, other := range spec.Tasks {
		if position >= len(spec.Tasks) || slices.Contains(t.RunAfter, other.Name) || strings.Contains(definition, "$(tasks."+other.Name+".") {
			names = append(names, other.Name)
		}
	}
	return names
}

// childrenOf returns the child runs of the given pipeline tasks.
func (r *Run) childrenOf(tasks ...string) []*Run {
	return filtered(r.children, func(c *Run) bool { return slices.Contains(tasks, c.task) })
}

// predecessors returns the siblings that must end before a child run starts.
func (r *Run) predecessors() []*Run {
	return r.parent.childrenOf(predecessorsOf(r.parent.spec(), r.task)...)
}

// childCounts counts the child runs of each task.
func (r *Run) childCounts() map[string]int {
	counts := map[string]int{}
	for _, c := range r.children {
		counts[c.task]++
	}
	return counts
}

// root returns the run that a user created: r itself or its outermost PipelineRun.
func (r *Run) root() *Run {
	for r.parent != nil {
		r = r.parent
	}
	return r
}

// ignoredBy reports whether the PipelineRun p ignores a failure of its child r, because r's task has onError: continue. A failure to transfer
// workspace files is never ignored.
func (r *Run) ignoredBy(p *Run) bool {
	t, _ := taskNamed(p.spec(), r.task)
	return t.OnError == crds.PipelineTaskContinue && !crds.IsWorkspaceFailure(r.final.Reason)
}

// interruptedBy reports whether the PipelineRun may have been cancelled, stopped, deleted or timed out at or before time t.
func (r *Run) interruptedBy(t time.Time) bool {
	run := r.pipelineRun()
	if r.Deleted && r.Completed.IsZero() || run.Spec.Status != "" {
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

// sourcesOf returns the PipelineRuns that p reruns or continues. There can be several, because deleted runs with that name count too.
func (f *Facts) sourcesOf(p *Run) []*Run {
	key := keyOf(p.Key.Namespace, cmp.Or(p.pipelineRun().Status.Annotations[crds.StatusContinues], p.pipelineRun().Annotations[crds.AnnotationRerunOf]))
	return filtered(f.PipelineRuns, func(other *Run) bool { return other.Key == key })
}

// A workKey identifies what a child run executes: a task, or one combination of its matrix.
type workKey struct{ task, params string }

func (r *Run) workKey() workKey {
	if r.resource == "taskruns" {
		return workKey{r.task, text(r.taskRun().Spec.Params)}
	}
	return workKey{task: r.task}
}

// A quotaRejection records that a ResourceQuota rejected the creation of a PipelineRun's child run or PVC.
type quotaRejection struct {
	at   time.Time
	name string
}

func (f *Facts) seeQuotaRejection(e apiserver.Exchange) {
	if e.Owner == "" || !strings.Contains(e.Message, "exceeded quota") {
		return
	}
	f.Counts[e.Resource+"_over_quota"]++
	if p := f.runs[e.Owner]; p != nil && e.Resource != "pods" {
		p.quotaRejections = append(p.quotaRejections, quotaRejection{e.At, e.Key.Name})
	}
}
