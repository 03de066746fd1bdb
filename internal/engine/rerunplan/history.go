package rerunplan

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/engine/lostfiles"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/runmessage"
	"millrace/internal/formats/velero"
)

// A Record is the state of a TaskRun, CustomRun or nested PipelineRun, read from the API server.
type Record struct {
	Object    metav1.Object
	Status    corev1.ConditionStatus // status of the Succeeded condition
	Reason    string
	Cancelled bool // spec.status requests cancellation
	Params    crds.Params
	Results   []crds.TaskRunResult
}

// A Getter reads a child run in the source run's namespace. It returns nil if the child is gone.
type Getter func(kind, name string) (*Record, error)

// ReadOnce returns a Getter that calls get once for each child, so that [Decide] and [Verify] see the same state.
func ReadOnce(get Getter) Getter {
	read := map[[2]string]*Record{}
	return func(kind, name string) (_ *Record, err error) {
		record, ok := read[[2]string{kind, name}]
		if !ok {
			if record, err = get(kind, name); err == nil {
				read[[2]string{kind, name}] = record
			}
		}
		return record, err
	}
}

// A taskHistory holds one task's child runs, including those that the source run itself reused.
type taskHistory struct {
	succeededChildren, failedChildren   []Child
	deletedChildren, unfinishedChildren []crds.ChildStatusReference
	nestedTasksToRepeat                 []string // tasks that may have succeeded inside a failed nested pipeline
	skipReason                          crds.SkippingReason
	matrixPartlyReused                  bool // the source run was itself a rerun; it reused some matrix combinations and started none of the others
	combinations                        int  // see crds.StatusCombinations
}

func (o *taskHistory) started() bool {
	return len(o.succeededChildren)+len(o.failedChildren)+len(o.deletedChildren) > 0
}

func (o *taskHistory) cancelled() bool {
	return slices.ContainsFunc(o.failedChildren, func(c Child) bool { return strings.HasSuffix(c.Reason, "Cancelled") })
}

func (o *taskHistory) hasEmittedResult(result string) bool {
	return slices.ContainsFunc(slices.Concat(o.succeededChildren, o.failedChildren), func(c Child) bool {
		return slices.ContainsFunc(c.Results, func(r crds.TaskRunResult) bool { return r.Name == result })
	})
}

func (o *taskHistory) addChild(c Child) {
	if c.Failed {
		o.failedChildren = append(o.failedChildren, c)
	} else {
		o.succeededChildren = append(o.succeededChildren, c)
	}
}

// hasUnstartedCombinations reports whether some matrix combinations are known not to have started.
func (t *task) hasUnstartedCombinations() bool {
	if t.combinations > 0 {
		return len(t.succeededChildren)+len(t.failedChildren) < t.combinations
	}
	if t.Matrix == nil || t.DynamicMatrix || t.matrixPartlyReused {
		return t.matrixPartlyReused
	}
	product := 1
	for _, p := range t.Matrix.Params {
		product *= len(p.Value.ArrayVal)
	}
	return len(t.succeededChildren)+len(t.failedChildren) < product
}

// Check returns an UnavailableError if source cannot be rerun. It does not read the child runs.
func Check(source *crds.PipelineRun) error {
	parent := metav1.GetControllerOf(source)
	switch {
	case source.DeletionTimestamp != nil:
		return UnavailableError("it is being deleted" + RerunAll)
	case velero.Restored(source):
		return UnavailableError("Velero has restored it, so its tasks and files may be incomplete" + RerunAll)
	case !source.IsDone():
		return UnavailableError("it has not completed; wait for it or cancel it")
	case parent != nil && parent.Kind == crds.KindPipelineRun:
		return UnavailableError("it is nested in another PipelineRun; rerun that one")
	// If the source run started no task, its pipeline may have failed validation.
	case source.Status.PipelineSpec == nil, len(source.Status.ChildReferences) == 0 && !IsRerun(source):
		return UnavailableError("it started no task" + RerunAll)
	}
	return nil
}

// readTaskHistories reads the children of each task, in the order of g.Nodes. It fails if one
// is still running.
func readTaskHistories(source *crds.PipelineRun, g *graph.Graph, get Getter) ([]*task, error) {
	earlier, err := Stored(source)
	if err != nil {
		return nil, UnavailableError(err.Error() + RerunAll)
	}
	tasks := make([]*task, len(g.Nodes))
	for i := range tasks {
		t := &task{Node: &g.Nodes[i]}
		t.combinations = source.StoredMatrixSize(t.Name)
		for _, c := range earlier.Reused[t.Name] {
			t.matrixPartlyReused, c.Partial = c.Partial, false
			t.addChild(c)
		}
		tasks[i] = t
	}
	for _, skip := range source.Status.SkippedTasks {
		if i, ok := g.Find(skip.Name); ok && !runmessage.SkippedForReuse.Starts(string(skip.Reason)) {
			tasks[i].skipReason = skip.Reason
		}
	}
	for _, ref := range source.Status.ChildReferences {
		if i, ok := g.Find(ref.PipelineTaskName); ok {
			if err := tasks[i].readChild(source, ref, get); err != nil {
				return nil, err
			}
		}
	}
	inferDeletedChildFailures(source, tasks)
	for _, t := range tasks {
		if !t.Final && len(t.unfinishedChildren) > 0 {
			return nil, UnavailableError(fmt.Sprintf("%s %q of task %q has not completed; wait for it or cancel it",
				t.unfinishedChildren[0].Kind, t.unfinishedChildren[0].Name, t.Name))
		}
	}
	return tasks, nil
}

func (t *task) readChild(source *crds.PipelineRun, ref crds.ChildStatusReference, get Getter) error {
	t.matrixPartlyReused = false
	r, err := getChild(source, ref, get)
	switch {
	case err != nil:
		return err
	case r == nil:
		t.deletedChildren = append(t.deletedChildren, ref)
		return nil
	}
	c := Child{
		PipelineRun: source.Name, Name: ref.Name, Reason: r.Reason, Failed: r.Status != corev1.ConditionTrue,
		Matrix: MatrixValues(t.Matrix, r.Params), Results: r.Results,
	}
	record, _ := lostfiles.RecordOf(r.Object)
	c.LostFiles = len(record.Lost) > 0 || record.Failure != ""
	if c.Failed && r.Status != corev1.ConditionFalse {
		if !r.Cancelled {
			t.unfinishedChildren = append(t.unfinishedChildren, ref)
			return nil
		}
		c.Reason = string(crds.PipelineRunReasonCancelled)
	}
	t.addChild(c)
	if inner, ok := r.Object.(*crds.PipelineRun); ok && c.Failed {
		return t.readNestedTasks(inner, "", get)
	}
	return nil
}

// readNestedTasks collects the tasks of a nested pipeline that are not known to have failed.
func (t *task) readNestedTasks(run *crds.PipelineRun, prefix string, get Getter) error {
	for _, ref := range run.Status.ChildReferences {
		name := prefix + ref.PipelineTaskName
		r, err := getChild(run, ref, get)
		switch {
		case err != nil:
			return err
		case r == nil || mayHaveSucceeded(r):
			if !slices.Contains(t.nestedTasksToRepeat, name) {
				t.nestedTasksToRepeat = append(t.nestedTasksToRepeat, name)
			}
		case ref.Kind == crds.KindPipelineRun:
			if inner, ok := r.Object.(*crds.PipelineRun); ok {
				if err := t.readNestedTasks(inner, name+"/", get); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func mayHaveSucceeded(r *Record) bool {
	mayStillSucceed := r.Status != corev1.ConditionFalse && !r.Cancelled
	return r.Status == corev1.ConditionTrue || mayStillSucceed
}

// getChild reads a child run. It returns nil if the object is gone or has another owner.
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

// inferDeletedChildFailures marks deleted children as failed if nothing else explains the failure
// count in the source run's message.
func inferDeletedChildFailures(source *crds.PipelineRun, tasks []*task) {
	c := source.Succeeded()
	counts, ok := runmessage.ReliableTaskCounts(c.Message)
	if !ok || c.Reason != string(crds.PipelineRunReasonFailed) {
		return
	}
	unexplained := counts.Failed + counts.Cancelled
	var unknown []*task
	for _, t := range tasks {
		if len(t.failedChildren) > 0 {
			unexplained--
		} else if len(t.deletedChildren) > 0 {
			unknown = append(unknown, t)
		}
	}
	for _, t := range unknown {
		// Do not infer a failure for a deleted nested pipeline, in which some tasks may have
		// succeeded, or for a deleted matrix child with onError set, whose combination is unknown.
		ambiguous := t.deletedChildren[0].Kind == crds.KindPipelineRun || t.Matrix != nil && t.OnError != ""
		if unexplained == len(unknown) && len(t.deletedChildren) == 1 && !ambiguous {
			t.addChild(Child{
				PipelineRun: source.Name, Name: t.deletedChildren[0].Name, Reason: string(crds.TaskRunReasonFailed), Failed: true,
				LostFiles: len(crds.StoredRegistryWorkspaces(source).Workspaces) > 0,
			})
			t.deletedChildren = nil
		}
	}
}

// MatrixValues returns the matrix params among params. Their values identify a combination across
// runs, whereas its index may change.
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
