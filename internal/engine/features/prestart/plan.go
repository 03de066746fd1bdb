package prestart

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/waitingpod"
)

const (
	maxPodsPerRun = 10
	maxTries      = 5
	// giveWayPause is how long a task gets no waiting pod after it had to give way.
	giveWayPause = 30 * time.Second
)

// An attempt records what this process has done about one upcoming TaskRun's pod.
type attempt struct {
	tries     int
	notBefore time.Time
	uncached  bool // the pod was created, and Sync has not seen it in the cache
	closed    bool // no further pod is created
}

// An observation is the input of plan. Its maps are keyed by TaskRun name, except claims.
type observation struct {
	upcoming     []Upcoming
	pods         []*corev1.Pod   // the run's waiting pods that are not being deleted
	adoptable    map[string]bool // the TaskRun exists and has not completed
	predecessors map[string]podPlacement
	claims       map[string]claimUse
	attempts     map[string]attempt
}

type deletion struct {
	pod *corev1.Pod
	why waitingpod.Outcome
}

// actions is the result of plan.
type actions struct {
	deletions []deletion
	// candidates may get a pod, in order, until room pods were created. Whether one does depends
	// on the pod, which is not built yet.
	candidates []Upcoming
	room       int
	requeue    time.Duration
}

// plan decides which waiting pods of a run to delete and to create.
func plan(o observation, now time.Time) actions {
	a := actions{room: maxPodsPerRun}
	hasPod := map[string]bool{}
	for _, pod := range o.pods {
		hasPod[taskRunOf(pod)] = true
		if why := o.whyDelete(pod); why != "" {
			a.deletions = append(a.deletions, deletion{pod: pod, why: why})
		} else {
			a.room--
		}
	}
	for _, u := range o.upcoming {
		switch attempt := o.attempts[u.Run.Name]; {
		case hasPod[u.Run.Name]:
		case attempt.uncached:
			a.room--
		case attempt.closed, attempt.tries >= maxTries:
		case slices.ContainsFunc(u.After, func(name string) bool { return o.predecessors[name].node == "" }):
		case now.Before(attempt.notBefore):
			a.requeue = timing.Soonest(a.requeue, attempt.notBefore.Sub(now))
		default:
			a.candidates = append(a.candidates, u)
		}
	}
	return a
}

// whyDelete returns "" for a pod that should stay.
func (o observation) whyDelete(pod *corev1.Pod) waitingpod.Outcome {
	name := taskRunOf(pod)
	i := slices.IndexFunc(o.upcoming, func(u Upcoming) bool { return u.Run.Name == name })
	_, isUnschedulable := unschedulableCondition(pod)
	switch {
	case o.adoptable[name]:
		return "" // the TaskRun decides
	case i < 0:
		return waitingpod.Unneeded
	case pod.Status.Phase == corev1.PodFailed, pod.Status.Phase == corev1.PodSucceeded:
		return waitingpod.Failed
	case isUnschedulable, isGated(pod): // a prestarted pod that waits for a node would compete for capacity with the pods of existing TaskRuns
		return waitingpod.Unschedulable
	case !followsPredecessors(pod, o.placementsOf(o.upcoming[i].After), o.claims):
		return waitingpod.GaveWay
	default:
		return ""
	}
}

func (o observation) placementsOf(taskRuns []string) []podPlacement {
	placements := make([]podPlacement, len(taskRuns))
	for i, name := range taskRuns {
		placements[i] = o.predecessors[name]
	}
	return placements
}

func taskRunOf(pod *corev1.Pod) string { return pod.Labels[crds.LabelTaskRun] }
