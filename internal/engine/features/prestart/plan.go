package prestart

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/collect"
)

const (
	maxPodsPerRun = 10
	maxTries      = 5
	// giveWayPause is how long a task gets no waiting pod after it had to give way.
	giveWayPause = 30 * time.Second
)

// An Outcome is an event in the life of a waiting pod. The values are metric labels.
type Outcome string

// A waiting pod is Rejected or Created. Each of the other outcomes ends a created pod's wait.
const (
	Rejected      Outcome = "rejected"      // the API server rejected the create
	Created       Outcome = "created"       // the pod was created
	Adopted       Outcome = "adopted"       // its TaskRun adopted it
	Unneeded      Outcome = "unneeded"      // no TaskRun will adopt it
	GaveWay       Outcome = "gave_way"      // it could have been in a real pod's way
	Unschedulable Outcome = "unschedulable" // the scheduler found no node for it, or it has a scheduling gate
	Failed        Outcome = "failed"        // it was evicted, or its containers exited
	Discarded     Outcome = "discarded"     // another client deleted it, usually a TaskRun that needs a different pod
)

// Outcomes returns every Outcome.
func Outcomes() []Outcome {
	return []Outcome{Rejected, Created, Adopted, Unneeded, GaveWay, Unschedulable, Failed, Discarded}
}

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
	predecessors map[string]placement
	claims       map[string]claimUse
	attempts     map[string]attempt
}

type deletion struct {
	pod *corev1.Pod
	why Outcome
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
			a.deletions = append(a.deletions, deletion{pod, why})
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
			a.requeue = pure.Soonest(a.requeue, attempt.notBefore.Sub(now))
		default:
			a.candidates = append(a.candidates, u)
		}
	}
	return a
}

// whyDelete returns "" for a pod that should stay.
func (o observation) whyDelete(pod *corev1.Pod) Outcome {
	name := taskRunOf(pod)
	i := slices.IndexFunc(o.upcoming, func(u Upcoming) bool { return u.Run.Name == name })
	_, isUnschedulable := unschedulableCondition(pod)
	switch {
	case o.adoptable[name]:
		return "" // the TaskRun decides
	case i < 0:
		return Unneeded
	case pod.Status.Phase == corev1.PodFailed, pod.Status.Phase == corev1.PodSucceeded:
		return Failed
	case isUnschedulable, isGated(pod): // a prestarted pod that waits for a node would compete for capacity with the pods of existing TaskRuns
		return Unschedulable
	case !followsPredecessors(pod, o.placementsOf(o.upcoming[i].After), o.claims):
		return GaveWay
	default:
		return ""
	}
}

func (o observation) placementsOf(taskRuns []string) []placement {
	placements := make([]placement, len(taskRuns))
	for i, name := range taskRuns {
		placements[i] = o.predecessors[name]
	}
	return placements
}

func taskRunOf(pod *corev1.Pod) string { return pod.Labels[labelTaskRun] }
