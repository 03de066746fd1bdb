package dag

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// Restore loads the skipped tasks and rejected creates from the run's status, and adopts unlisted
// children. It returns the listed children that are neither cached nor known to be deleted.
func (d *DAG) Restore() (missing []string) {
	for i, c := range d.index.childByRefIndex {
		if ref := &d.index.childRefs[i]; c == nil && !d.Gone[ref.Name] && d.index.taskAtRefIndex(i) != nil {
			missing = append(missing, ref.Name)
		}
	}
	for _, skip := range d.Scope.Run.Status.SkippedTasks {
		if t := d.Task(skip.Name); t != nil && !t.Recorded {
			t.State, t.SkipReason, t.EvaluatedWhen = Skipped, skip.Reason, skip.WhenExpressions
		}
	}
	loadMatrixSizes(d)
	if slices.Contains(d.index.refIndexByChild, -1) {
		d.adoptUnrecordedChildren()
	}
	d.loadRejectedCreates()
	restoreStartedMatrices(d)
	d.UsedSlots = countUsedSlots(d)
	return missing
}

func (d *DAG) loadRejectedCreates() {
	for key, value := range d.Scope.Run.Status.Annotations {
		name, ok := strings.CutPrefix(key, crds.StatusRejected)
		if t := d.Task(name); ok && t != nil {
			reason, message, _ := strings.Cut(value, ": ")
			t.Rejection = &failure.Failure{Reason: crds.PipelineRunReason(reason), Message: message}
			t.Recorded, t.State = len(t.Runs) > 0, t.stateFromRuns()
		}
	}
}

// adoptUnrecordedChildren assigns to their tasks the children that status.childReferences lacks, as
// after a crash. It also corrects a task that was recorded or skipped while the cache was stale.
func (d *DAG) adoptUnrecordedChildren() {
	candidates := d.index.unrecordedChildren()
	for _, t := range d.Tasks {
		found := candidates.forTask(t, d)
		if len(found) == 0 {
			continue
		}
		t.Runs = slices.Clone(t.Runs)
		for _, c := range found {
			t.Runs = append(t.Runs, Run{ChildStatusReference: t.childReference(c.Kind, c.Name), Child: c})
		}
		slices.SortStableFunc(t.Runs, func(a, b Run) int { return CompareNames(a.Name, b.Name) })
		switch {
		case t.Recorded:
			t.State = t.stateFromRuns()
		case t.State == Skipped:
			t.State, t.SkipReason, t.EvaluatedWhen = Waiting, "", nil
		}
	}
}

// unrecordedChildren indexes the children that status.childReferences lacks, by name and by task.
type unrecordedChildren struct {
	byName map[ChildID]*Child
	byTask map[ChildID][]*Child
}

func (x *Index) unrecordedChildren() unrecordedChildren {
	u := unrecordedChildren{map[ChildID]*Child{}, map[ChildID][]*Child{}}
	for _, c := range x.UnlistedChildren() {
		task := ChildID{c.Kind, c.PipelineTask}
		u.byName[c.ID()] = c
		u.byTask[task] = append(u.byTask[task], c)
	}
	return u
}

// forTask returns a task's unrecorded children. A user may have copied a child, including its
// labels and owner, so a child with an unexpected name counts only if the task may still lack
// children.
func (u unrecordedChildren) forTask(t *Task, d *DAG) []*Child {
	labelled, unlabelled := u.byTask[ChildID{t.Kind(), t.Name}], u.byTask[ChildID{t.Kind(), ""}]
	if len(labelled)+len(unlabelled) == 0 {
		return nil
	}
	if t.Recorded && t.Runs[0].Name == runinfo.NumberedChildNames(d.Scope.Run, t.Name, 1)[0] {
		return nil // the task's only child is recorded
	}
	if t.size > 0 {
		return u.findByGeneratedNames(t, d.ChildNames(t, t.size))
	}
	n := d.Scope.MaxChildren(t.Node)
	found := u.findByGeneratedNames(t, d.ChildNames(t, n))
	if len(found) == 0 && !t.Recorded && t.DynamicMatrix {
		found = u.findByGeneratedNames(t, d.ChildNames(t, 1)) // the matrix size is unknown, and a matrix of one combination has no index in its child's name
	}
	foundOnlyChild := n == 1 && len(found) > 0
	if t.Recorded || t.State == Skipped || foundOnlyChild {
		return found
	}
	for _, c := range labelled {
		if !slices.Contains(found, c) {
			found = append(found, c)
		}
	}
	return found
}

// findByGeneratedNames finds a task's children by name, even if they have no pipelineTask label.
func (u unrecordedChildren) findByGeneratedNames(t *Task, names []string) (found []*Child) {
	for _, name := range names {
		if c := u.byName[ChildID{t.Kind(), name}]; c != nil && c.MayBelongTo(t.Name) {
			found = append(found, c)
		}
	}
	return found
}
