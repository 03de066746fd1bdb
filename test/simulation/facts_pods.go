package simulation

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

const labelTaskRun = "tekton.dev/taskRun"

// A Pod records the history of one Kubernetes pod. The pod's name tells which attempt of a TaskRun the pod belongs to.
type Pod struct {
	key       types.NamespacedName
	last      *corev1.Pod // the pod's latest version, kept after the pod is deleted
	run       *Run        // the TaskRun that created or adopted it, or nil
	created   time.Time
	bound     time.Time // when the pod was scheduled to a node, or zero
	deletedBy string    // the first API client that requested the pod's deletion
	deleted   bool
	damaged   bool // another API client changed its labels or owner reference

	commands        []kubelet.StepStart // the step commands that have started in this pod
	reads           []fileRead          // what those commands have read, if the workload has files
	tested          []deployment        // what its steps found on the staging server
	started         bool                // the kubelet has reported the start of the first step
	succeeded       time.Time           // when the last step really succeeded, or zero
	reportedSuccess time.Time           // when the status first showed that all containers had exited with 0, or zero

	// prestarted is true if the pod was created before its TaskRun. Such a pod waits until the TaskRun adopts it by becoming its owner.
	prestarted   bool
	prestartedBy *Run     // the PipelineRun that created it
	faults       []string // the faults injected into it before the adoption
}

// String returns the pod's namespace and name.
func (p *Pod) String() string { return p.key.String() }

// owned reports whether the pod's controller owner reference still points to its TaskRun.
func (p *Pod) owned() bool {
	owner := metav1.GetControllerOf(p.last)
	return owner != nil && owner.UID == p.run.UID
}

// live reports whether the pod has unfinished steps and is neither being deleted nor stopped. A pod is stopped by lowering its activeDeadlineSeconds to 1.
func (p *Pod) live() bool {
	stopped := p.last.Spec.ActiveDeadlineSeconds != nil && *p.last.Spec.ActiveDeadlineSeconds <= 1
	return !p.deleted && p.last.DeletionTimestamp == nil && !stopped && !stepsEnded(p.last)
}

// waiting reports whether the pod was created before its TaskRun, still exists, and has not been adopted yet.
func (p *Pod) waiting() bool { return !p.deleted && p.last.Labels[crds.LabelWaiting] != "" }

func (p *Pod) hasCaches() bool {
	return slices.ContainsFunc(p.last.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == "cache-restore" })
}

// hasRun reports whether the pod's first step has started, whether or not anybody could know that.
func (p *Pod) hasRun() bool { return p.started || len(p.commands) > 0 }

// seePod records a committed write of a pod.
func (f *Facts) seePod(e apiserver.Exchange) {
	if e.Before == nil {
		f.addPod(e.After)
	}
	pod := f.podsByUID[cmp.Or(e.After, e.Before).GetUID()]
	pod.damaged = pod.damaged || e.Actor == foreignWriter
	if e.Verb == "delete" {
		f.seePodDeletion(pod, e)
	}
	if pod.deleted = e.After == nil; pod.deleted {
		return
	}
	pod.last = apiserver.As[corev1.Pod](e.After)
	pod.started = pod.started || !pod.waiting() && firstStepRan(pod.last)
	if pod.reportedSuccess.IsZero() && !stepsSucceededAt(pod.last).IsZero() {
		pod.reportedSuccess = e.At
	}
	if pod.bound.IsZero() && pod.last.Spec.NodeName != "" {
		pod.bound = e.At
	}
	if run := f.ownerOf(pod.last); givesPodToRun(e) && run != nil && run.resource == "taskruns" {
		pod.run, run.Pods = run, append(run.Pods, pod)
		if pod.prestarted {
			f.Counts["adopted"]++
			run.disturb(pod.faults...)
		}
	}
}

func (f *Facts) addPod(o *apiserver.Object) {
	pod := &Pod{key: o.Key(), created: time.Now(), prestarted: isWaiting(o)}
	if pod.prestarted {
		pod.prestartedBy = f.ownerOf(o)
		f.Counts["prestarted"]++
	}
	f.pods, f.podsByUID[o.GetUID()] = append(f.pods, pod), pod
}

// seePodDeletion records who deleted a pod. It also updates Facts.Counts if the controller deleted a pod that was created in advance and never adopted by a
// TaskRun. The counter is "replaced" if an unfinished TaskRun needs a pod of that name, and otherwise "discarded".
func (f *Facts) seePodDeletion(pod *Pod, e apiserver.Exchange) {
	needsIt := func(c *Run) bool { return !c.hasEnded() && podName(c.Key.Name, 0) == pod.key.Name }
	switch {
	case pod.deletedBy != "" || !isController(e.Actor) || !pod.waiting():
	case pod.prestartedBy != nil && slices.ContainsFunc(pod.prestartedBy.children, needsIt):
		f.Counts["replaced"]++
	default:
		f.Counts["discarded"]++
	}
	pod.deletedBy = cmp.Or(pod.deletedBy, e.Actor)
}

// seeHistoryRequest allows a TaskRun to fail if the controller asked for the history of its missing pod, and the server had none or a
// fault broke the replay. The controller then cannot know that no step ran.
func (f *Facts) seeHistoryRequest(e apiserver.Exchange) {
	if e.Verb == "watch" && e.Resource == "pods" && e.OnlyName != "" && historyIsLost(e) {
		f.disturbNext(runOf(apiserver.Request{Key: keyOf(e.Key.Namespace, e.OnlyName)}), "", "its pod's history was lost")
	}
}

// seeExpiredWatch records a 410 that ends a watch. If that watch replays a history, the server has lost the rest of it.
func (f *Facts) seeExpiredWatch(watch apiserver.Request) {
	e := apiserver.Exchange{Request: watch, Code: http.StatusGone}
	f.seeHistoryRequest(e)
	f.seeChildHistoryRequest(e)
}

func historyIsLost(watch apiserver.Exchange) bool {
	return watch.Code == http.StatusGone || watch.Code == http.StatusOK && (watch.Reason != "" || watch.Fault != "")
}

// disturbPod records a fault on a pod, which allows the pod's TaskRun to have an unexpected outcome.
func (f *Facts) disturbPod(o metav1.Object, kind string) {
	switch pod := f.podsByUID[o.GetUID()]; {
	case !pod.prestarted:
		f.ownerOf(o).disturb(kind)
	case pod.run == nil:
		pod.faults = append(pod.faults, kind)
	default:
		pod.run.disturb(kind)
	}
}

func isWaiting(pod *apiserver.Object) bool {
	return pod != nil && pod.GetLabels()[crds.LabelWaiting] != ""
}

// givesPodToRun reports whether the API call creates the pod of a TaskRun, or makes a TaskRun the owner of a prestarted pod.
func givesPodToRun(e apiserver.Exchange) bool {
	return e.Resource == "pods" && e.Committed() && e.After != nil && (e.Before == nil || isWaiting(e.Before)) && !isWaiting(e.After)
}

// stepsEnded reports whether all steps and regular sidecars have terminated. The kubelet stops native sidecars itself.
func stepsEnded(pod *corev1.Pod) bool {
	ended := count(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.State.Terminated != nil })
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed || ended > 0 && ended == len(pod.Spec.Containers)
}

// firstStepRan reports whether the first step has started.
func firstStepRan(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
		return s.Name == pod.Spec.Containers[0].Name && hasStarted(s.State)
	})
}

// hasStarted reports whether a container runs or has run. A container that was terminated without starting does not count.
func hasStarted(s corev1.ContainerState) bool {
	return s.Running != nil || s.Terminated != nil && !s.Terminated.StartedAt.IsZero()
}

// stepStatuses returns the statuses of a pod's step containers.
func stepStatuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return filtered(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return strings.HasPrefix(s.Name, "step-") })
}

// podName returns the name of an attempt's pod. Simulated names are short enough to need no truncation.
func podName(run string, attempt int) string {
	if attempt == 0 {
		return run + "-pod"
	}
	return fmt.Sprint(run, "-pod-retry", attempt)
}

// podOf returns the pod of a TaskRun's current attempt.
func podOf(run *apiserver.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: run.GetNamespace(), Name: podName(run.GetName(), len(apiserver.As[crds.TaskRun](run).Status.RetriesStatus))}
}

// runOf returns the key of the TaskRun that a request is about. The request may name the TaskRun or one of its pods.
func runOf(r apiserver.Request) types.NamespacedName {
	name, _, _ := strings.Cut(r.Key.Name, "-pod")
	return types.NamespacedName{Namespace: r.Key.Namespace, Name: name}
}
