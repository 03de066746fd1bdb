package rerun

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/graph"
	"millrace/reconcile/variables"
)

// A Record is a TaskRun, CustomRun or nested PipelineRun as the API server has it.
type Record struct {
	Object    metav1.Object
	Status    corev1.ConditionStatus // status of the Succeeded condition
	Reason    string
	Cancelled bool // spec.status requests cancellation
	Params    crds.Params
	Results   []crds.TaskRunResult
}

// A Getter reads a child in the source's namespace. It returns nil if there is none.
type Getter func(kind, name string) (*Record, error)

// An outcome holds one task's children, from the source run and the runs that it reused.
type outcome struct {
	succeeded, failed []Child
	gone, unfinished  []crds.ChildStatusReference
	nested            []string // tasks that may have succeeded inside a failed nested pipeline
	skipped           crds.SkippingReason
	partial           bool // the source reused some matrix combinations and started none of the rest
}

func (o *outcome) started() bool { return len(o.succeeded)+len(o.failed) > 0 }

func (o *outcome) cancelled() bool {
	return slices.ContainsFunc(o.failed, func(c Child) bool { return strings.HasSuffix(c.Reason, "Cancelled") })
}

func (o *outcome) emitted(result string) bool {
	return slices.ContainsFunc(slices.Concat(o.succeeded, o.failed), func(c Child) bool {
		return slices.ContainsFunc(c.Results, func(r crds.TaskRunResult) bool { return r.Name == result })
	})
}

func (o *outcome) add(c Child) {
	if c.Failed {
		o.failed = append(o.failed, c)
	} else {
		o.succeeded = append(o.succeeded, c)
	}
}

// incomplete reports whether a matrix is known to have combinations that never started.
func (t *task) incomplete() bool {
	if t.Matrix == nil || t.DynamicMatrix || t.partial {
		return t.partial
	}
	product := 1
	for _, p := range t.Matrix.Params {
		product *= len(p.Value.ArrayVal)
	}
	return len(t.succeeded)+len(t.failed) < product
}

// Check returns an UnavailableError if the run itself rules out a rerun.
func Check(source *crds.PipelineRun) error {
	parent := metav1.GetControllerOf(source)
	switch {
	case source.DeletionTimestamp != nil:
		return UnavailableError("it is being deleted" + RerunAll)
	case !source.IsDone():
		return UnavailableError("it has not completed; wait for it or cancel it")
	case parent != nil && parent.Kind == crds.KindPipelineRun:
		return UnavailableError("it is nested in another PipelineRun; rerun that one")
	case source.Status.PipelineSpec == nil, len(source.Status.ChildReferences) == 0 && !IsRerun(source): // the pipeline may be invalid
		return UnavailableError("it started no task" + RerunAll)
	}
	return nil
}

// readOutcomes returns the tasks in the order of g.Nodes. It fails if an outcome is unknown.
func readOutcomes(source *crds.PipelineRun, g *graph.Graph, get Getter) ([]*task, error) {
	earlier, err := Stored(source)
	if err != nil {
		return nil, UnavailableError(err.Error() + RerunAll)
	}
	tasks := make([]*task, len(g.Nodes))
	for i := range tasks {
		t := &task{Node: &g.Nodes[i]}
		for _, c := range earlier.Reused[t.Name] {
			t.partial, c.Partial = c.Partial, false
			t.add(c)
		}
		tasks[i] = t
	}
	for _, skip := range source.Status.SkippedTasks {
		if i, ok := g.Find(skip.Name); ok {
			tasks[i].skipped = skip.Reason
		}
	}
	for _, ref := range source.Status.ChildReferences {
		if i, ok := g.Find(ref.PipelineTaskName); ok {
			if err := tasks[i].read(source, ref, get); err != nil {
				return nil, err
			}
		}
	}
	inferFailures(source, tasks)
	for _, t := range tasks {
		switch {
		case t.Final:
		case len(t.gone) > 0:
			return nil, UnavailableError(fmt.Sprintf("%s %q of task %q has been deleted and may have succeeded", t.gone[0].Kind, t.gone[0].Name, t.Name) + RerunAll)
		case len(t.unfinished) > 0:
			return nil, UnavailableError(fmt.Sprintf("%s %q of task %q has not completed; wait for it or cancel it", t.unfinished[0].Kind, t.unfinished[0].Name, t.Name))
		}
	}
	return tasks, nil
}

func (t *task) read(source *crds.PipelineRun, ref crds.ChildStatusReference, get Getter) error {
	t.partial = false
	r, err := getChild(source, ref, get)
	switch {
	case err != nil:
		return err
	case r == nil:
		t.gone = append(t.gone, ref)
		return nil
	}
	c := Child{
		PipelineRun: source.Name, Name: ref.Name, Reason: r.Reason, Failed: r.Status != corev1.ConditionTrue,
		Matrix: MatrixValues(t.Matrix, r.Params), Results: r.Results,
	}
	if c.Failed && r.Status != corev1.ConditionFalse {
		if !r.Cancelled {
			t.unfinished = append(t.unfinished, ref)
			return nil
		}
		c.Reason = string(crds.PipelineRunReasonCancelled)
	}
	t.add(c)
	if inner, ok := r.Object.(*crds.PipelineRun); ok && c.Failed {
		return t.readNested(inner, "", get)
	}
	return nil
}

// readNested collects the tasks of a nested pipeline that are not known to have failed.
func (t *task) readNested(run *crds.PipelineRun, prefix string, get Getter) error {
	for _, ref := range run.Status.ChildReferences {
		name := prefix + ref.PipelineTaskName
		r, err := getChild(run, ref, get)
		switch {
		case err != nil:
			return err
		case r == nil || r.Status == corev1.ConditionTrue || r.Status != corev1.ConditionFalse && !r.Cancelled:
			if !slices.Contains(t.nested, name) {
				t.nested = append(t.nested, name)
			}
		case ref.Kind == crds.KindPipelineRun:
			if inner, ok := r.Object.(*crds.PipelineRun); ok {
				if err := t.readNested(inner, name+"/", get); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// getChild ignores an object that has the child's name but another owner.
func getChild(parent *crds.PipelineRun, ref crds.ChildStatusReference, get Getter) (*Record, error) {
	r, err := get(ref.Kind, ref.Name)
	if err != nil {
		return nil, fmt.Errorf("get %s %s: %w", ref.Kind, ref.Name, err)
	}
	if r != nil && !metav1.IsControlledBy(r.Object, parent) {
		r = nil
	}
	return r, nil
}

// failureCounts matches the message of a failed run that saw all its children complete. It does not
// match a message that names a deleted child, which may have succeeded.
var failureCounts = regexp.MustCompile(`^Tasks Completed: \d+ \(Failed: (\d+)(?: \(Ignored: \d+\))?, Cancelled (\d+)\), Skipped: \d+($|; (reused from|repeated) )`)

// inferFailures counts deleted children as failed if the source reports so many failed
// tasks that each of them must be one.
func inferFailures(source *crds.PipelineRun, tasks []*task) {
	c := source.Succeeded()
	counts := failureCounts.FindStringSubmatch(c.Message)
	if counts == nil || c.Reason != string(crds.PipelineRunReasonFailed) {
		return
	}
	failed, _ := strconv.Atoi(counts[1])
	cancelled, _ := strconv.Atoi(counts[2])
	unexplained := failed + cancelled
	var unknown []*task
	for _, t := range tasks {
		if len(t.failed) > 0 {
			unexplained--
		} else if len(t.gone) > 0 {
			unknown = append(unknown, t)
		}
	}
	for _, t := range unknown {
		// A deleted nested pipeline may have had succeeded tasks, and a deleted combination
		// cannot be identified in order to keep its ignored failure.
		ambiguous := t.gone[0].Kind == crds.KindPipelineRun || t.Matrix != nil && t.OnError != ""
		if unexplained == len(unknown) && len(t.gone) == 1 && !ambiguous {
			t.add(Child{PipelineRun: source.Name, Name: t.gone[0].Name, Reason: string(crds.TaskRunReasonFailed), Failed: true})
			t.gone = nil
		}
	}
}

// MatrixValues identifies a combination by its values, because its index may differ.
func MatrixValues(m *crds.Matrix, params crds.Params) map[string]string {
	values := map[string]string{}
	if m == nil {
		return values
	}
	axes := slices.Clone(m.Params)
	for _, include := range m.Include {
		axes = append(axes, include.Params...)
	}
	for _, p := range params {
		if slices.ContainsFunc(axes, func(axis crds.Param) bool { return axis.Name == p.Name }) {
			values[p.Name] = variables.Plain(p.Value.StringVal)
		}
	}
	return values
}
