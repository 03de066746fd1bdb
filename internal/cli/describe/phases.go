package describe

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A PhaseKind says what a task was doing.
type PhaseKind string

const (
	// Queueing starts when the task's dependencies complete, and ends when its pod has a node.
	// It includes parallelism limits, concurrency groups, quotas and retry backoff.
	Queueing PhaseKind = "queueing"
	// PodStart ends when the first step's command starts, which is after its container starts.
	PodStart PhaseKind = "podStart"
	// Steps ends when the attempt completes.
	Steps PhaseKind = "steps"
	// Unknown is a gap in a critical path, such as the time of a task whose run has been deleted.
	Unknown PhaseKind = "unknown"
)

// A Phase is an interval of a task's timeline. End is never before Start.
type Phase struct {
	Kind  PhaseKind `json:"kind"`
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
}

// Seconds holds the total length of each kind of phase.
type Seconds struct {
	Queueing int64 `json:"queueing"`
	PodStart int64 `json:"podStart"`
	Steps    int64 `json:"steps"`
}

// startTimeline starts the timeline when the task became ready, or at its run's creation if that is earlier
// or ready is unknown.
func (t *Task) startTimeline(ready time.Time, run metav1.Object) {
	t.RunName, t.end = run.GetName(), run.GetCreationTimestamp().UTC()
	if !ready.IsZero() {
		t.end = earliest(ready, t.end)
	}
}

// extend appends a phase that lasts until the given time. The timestamps come from the clocks of
// the API server, the controller and the nodes, so a time in the past adds an empty phase.
func (t *Task) extend(kind PhaseKind, until time.Time) {
	phase := Phase{Kind: kind, Start: t.end, End: latest(t.end, until).UTC()}
	t.Phases, t.end = append(t.Phases, phase), phase.End
	if t.Seconds == nil {
		t.Seconds = &Seconds{}
	}
	t.Seconds.add(phase)
}

func (s *Seconds) add(p Phase) {
	seconds := p.End.Unix() - p.Start.Unix()
	switch p.Kind {
	case Queueing:
		s.Queueing += seconds
	case PodStart:
		s.PodStart += seconds
	case Steps:
		s.Steps += seconds
	case Unknown:
	}
}

// followCriticalPath finds the critical path through t.Tasks, and appends its phases to t's. The
// path ends at the candidate that completed last, and leads back through the dependency of each
// task that completed last. candidates must be in dependency order.
func (t *Task) followCriticalPath(candidates []*Task) {
	visited := map[*Task]bool{} // guards against a cycle: with clock skew, a failed task and a task that it cancelled can seem to wait for each other
	for last := lastToComplete(candidates); last != nil && !visited[last]; last = lastToComplete(last.needs) {
		visited[last] = true
		if last.Kind != "" && len(last.Phases) > 0 { // the path passes through skipped and reused tasks
			t.critical = append(t.critical, last)
		}
	}
	slices.Reverse(t.critical)
	for _, task := range t.critical {
		if start := task.Phases[0].Start; t.end.IsZero() {
			t.end = start
		} else if start.After(t.end) {
			t.extend(Unknown, start)
		}
		for _, phase := range task.Phases {
			t.extend(phase.Kind, phase.End)
		}
	}
}

// lastToComplete returns nil if no task has an end time. Ties are common at one-second precision,
// and go to the later task, which may depend on the earlier one.
func lastToComplete(tasks []*Task) *Task {
	var last *Task
	for _, t := range tasks {
		hasEnd := !t.end.IsZero() && t.State != Waiting
		if hasEnd && (last == nil || !t.end.Before(last.end)) {
			last = t
		}
	}
	return last
}

// markCriticalPath marks the tasks on the critical path of t, and returns the paths of its leaves.
func markCriticalPath(t *Task, path string) []string {
	var leaves []string
	for _, child := range t.critical {
		child.Critical = true
		if p := childPath(path, t, child); len(child.critical) == 0 {
			leaves = append(leaves, p)
		} else {
			leaves = append(leaves, markCriticalPath(child, p)...)
		}
	}
	return leaves
}

func timeOf(t *metav1.Time) time.Time { return cmp.Or(t, &metav1.Time{}).UTC() }

func earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
