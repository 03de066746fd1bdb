package simulation

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// PrestartCounts counts the pods that were created ahead of their TaskRuns, by what the controller later did with them.
type PrestartCounts struct {
	Created   int
	Adopted   int
	Replaced  int // prestarted pods that the controller deleted although their TaskRun still needed a pod
	Discarded int // prestarted pods that the controller deleted because no TaskRun needed them
}

// Add adds other's counts.
func (c *PrestartCounts) Add(other PrestartCounts) {
	c.Created += other.Created
	c.Adopted += other.Adopted
	c.Replaced += other.Replaced
	c.Discarded += other.Discarded
}

// A prestartedPod tracks a pod that was created before its TaskRun. The pod waits until the TaskRun adopts it by becoming its owner.
type prestartedPod struct {
	last    *apiserver.Object // latest version of the pod; nil after its deletion
	parent  types.UID         // the PipelineRun that created the pod
	taskRun types.UID         // the TaskRun that adopted the pod, or empty
	faults  []string          // faults injected into the pod before a TaskRun adopted it
	damaged bool              // another API client changed the pod's labels or owner reference
}

func isWaiting(pod *apiserver.Object) bool {
	return pod != nil && pod.GetLabels()[crds.LabelWaiting] != ""
}

// isAdoption reports whether the API call is the update with which a TaskRun takes ownership of a prestarted pod.
func isAdoption(e apiserver.Exchange) bool {
	return e.Resource == "pods" && e.Committed() && e.After != nil && isWaiting(e.Before) && !isWaiting(e.After)
}

// controllerUID returns the UID of an object's controller owner, or "".
func controllerUID(o metav1.Object) types.UID {
	if owner := metav1.GetControllerOf(o); owner != nil {
		return owner.UID
	}
	return ""
}

// seePod tracks prestarted pods.
func (f *Facts) seePod(e apiserver.Exchange) {
	if e.Before == nil {
		if isWaiting(e.After) {
			f.prestarted[e.After.GetUID()] = &prestartedPod{last: e.After, parent: controllerUID(e.After)}
			f.Prestart.Created++
		}
		return
	}
	pod := f.prestarted[e.Before.GetUID()]
	if pod == nil {
		return
	}
	pod.last, pod.damaged = e.After, pod.damaged || e.Actor == "foreign writer"
	switch {
	case isAdoption(e):
		f.Prestart.Adopted++
		pod.taskRun = controllerUID(e.After)
		if run := f.Runs[pod.taskRun]; run != nil {
			run.Disturbances = append(run.Disturbances, pod.faults...)
		}
	case e.Verb != "delete" || !isController(e.Actor) || !isWaiting(e.Before) || e.Before.GetDeletionTimestamp() != nil:
	case f.needsPod(pod.parent, e.Key.Name):
		f.Prestart.Replaced++
	default:
		f.Prestart.Discarded++
	}
}

// needsPod reports whether a PipelineRun has an unfinished child whose first pod has this name.
func (f *Facts) needsPod(parent types.UID, name string) bool {
	if p := f.PipelineRuns[parent]; p != nil {
		for _, c := range p.Children {
			if !c.Done && podName(c.Key.Name, 0) == name {
				return true
			}
		}
	}
	return false
}

// disturbPod records a fault on a pod, which allows the pod's TaskRun to have an unexpected outcome. If the pod was created ahead of its TaskRun,
// the fault is stored until the TaskRun adopts the pod.
func (f *Facts) disturbPod(o metav1.Object, kind string) {
	if pod := f.prestarted[o.GetUID()]; pod != nil && pod.taskRun == "" {
		pod.faults = append(pod.faults, kind)
	} else if pod != nil && f.Runs[pod.taskRun] != nil {
		f.Runs[pod.taskRun].Disturbances = append(f.Runs[pod.taskRun].Disturbances, kind)
	} else {
		f.disturbOwner(o, kind)
	}
}

// waitingPods returns the existing prestarted pods that no TaskRun has adopted, sorted by UID.
func (f *Facts) waitingPods() []*prestartedPod {
	var uids []types.UID
	for uid, pod := range f.prestarted {
		if isWaiting(pod.last) {
			uids = append(uids, uid)
		}
	}
	slices.Sort(uids)
	pods := make([]*prestartedPod, len(uids))
	for i, uid := range uids {
		pods[i] = f.prestarted[uid]
	}
	return pods
}
