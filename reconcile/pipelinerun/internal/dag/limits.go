package dag

import (
	"math"

	"millrace/reconcile/pipelinerun/internal/runinfo"
)

// A Hold says how many children of a Ready task wait for a slot, and under which limit.
type Hold struct {
	Children      int
	ByMatrixLimit bool // false if the limit of the whole run holds them back
}

// unfinishedChildren counts the task's children that take a slot. A reused or deleted child takes
// none. A stale cache can only make the count too high, because a completed child stays completed.
func (t *Task) unfinishedChildren() (n int) {
	for _, r := range t.Runs {
		if r.Child != nil && !r.Child.Done() {
			n++
		}
	}
	return n
}

// slots applies the parallelism limits during one plan.
type slots struct {
	limits runinfo.Controls
	used   int // the run's unfinished children, including those that Start has planned
}

func countSlots(limits runinfo.Controls, tasks []*Task) slots {
	s := slots{limits: limits}
	if limits.MaxParallel > 0 {
		for _, t := range tasks {
			s.used += t.unfinishedChildren()
		}
	}
	return s
}

// matrixLimit returns the limit of t's matrix, or 0 if it has none.
func (s *slots) matrixLimit(t *Task) int {
	if t.Matrix == nil {
		return 0
	}
	return s.limits.MatrixLimits.For(t.Name)
}

// free returns how many more children t may start now, and which limit is the stricter one.
func (s *slots) free(t *Task) (free int, byMatrixLimit bool) {
	free = math.MaxInt
	if limit := s.limits.MaxParallel; limit > 0 {
		free = limit - s.used
	}
	if limit := s.matrixLimit(t); limit > 0 {
		if left := limit - t.unfinishedChildren(); left <= free {
			free, byMatrixLimit = left, true
		}
	}
	return max(free, 0), byMatrixLimit
}

// withinLimits sets how many children of each upcoming task will get a slot as soon as the task is
// ready, and drops the tasks that may get none. It prefers predicting too few to too many.
func withinLimits(d *DAG, upcoming []Upcoming) (allowed []Upcoming) {
	if !d.Controls.HasLimits() {
		return upcoming
	}
	predicted := make(map[*Task]Upcoming, len(upcoming))
	for _, u := range upcoming {
		predicted[u.Task] = u
	}
	used := d.slots.used
	for _, t := range d.Tasks { // slots are given out in this order
		u, ok := predicted[t]
		if !ok && !mayStartNext(d, t) {
			continue
		}
		wanted := d.Scope.MaxChildren(t.Node)
		if limit := d.slots.matrixLimit(t); limit > 0 {
			wanted = min(wanted, limit)
		}
		u.MaxChildren = wanted
		if limit := d.Controls.MaxParallel; limit > 0 {
			u.MaxChildren = min(wanted, limit-used+len(u.After)) // the TaskRuns in After free their slots first
		}
		if ok && u.MaxChildren > 0 {
			allowed = append(allowed, u)
		}
		used += wanted
	}
	return allowed
}

// mayStartNext reports whether t waits for a slot, or only for tasks that have started.
func mayStartNext(d *DAG, t *Task) bool {
	unstarted := func(other *Task) bool { return other.State == Waiting }
	return t.State == Ready || t.State == Waiting && !t.Final && !d.anyDependency(t, unstarted)
}
