package taskrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/runclient"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
	"millrace/reconcile/call"
	"millrace/wire"
)

// Four facts can show that a submitted pod which is missing ran no step:
//   - This process wrote the submission, and the API server has accepted no pod from it since.
//   - The pod's DELETED event shows that it never started.
//   - A waiting pod has the pod's name, and has not changed since the submission. So it was not adopted, and no other pod had that name.
//   - The API server's history of the pod's name shows the same, or no pod at all. It reaches back a few minutes, which covers a restart.

// A submission identifies one value of crds.StatusPodSubmitted.
type submission struct {
	attempt attemptID
	version string
}

func submissionOf(run *crds.TaskRun, runStatus crds.TaskRunStatus) submission {
	return submission{attempt: currentAttempt(run), version: runStatus.Annotations[crds.StatusPodSubmitted]}
}

// Submit calls send, which creates or adopts the attempt's pod. Unless the API server rejects that, the steps may start.
func (p *Pass) Submit(send func() error) error {
	var unused submission
	p.store.updateActiveState(p.Key, func(a *activeRun) { unused, a.unused, a.ruledOut = a.unused, submission{}, submission{} })
	err := send()
	if err != nil && (!call.InDoubt(err) || kubetext.IsWebhookUnavailable(err)) {
		p.store.updateActiveState(p.Key, func(a *activeRun) { a.unused = unused })
	}
	return err
}

// observeMissingPod finds out what became of a submitted pod, if the status does not show that it started.
func (p *Pass) observeMissingPod(ctx context.Context) error {
	p.SyncMemory()
	if !p.startIsUnknown() {
		return nil
	}
	if !p.PodFromServer {
		if err := p.RereadPod(ctx); err != nil || !p.startIsUnknown() {
			return err
		}
	}
	since := p.Run.Status.Annotations[crds.StatusPodSubmitted]
	events, until, err := p.podHistory(ctx, since)
	if errors.Is(err, runclient.ErrNoHistory) || err != nil && p.Run.IsCancelled() {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read the history of the missing pod: %w", err)
	}
	events = slices.DeleteFunc(events, func(e PodEvent) bool { return layout.RunUID(e.Object) != p.Run.UID })
	if n := len(events); n > 0 && events[n-1].Type != watch.Deleted {
		return apierrors.NewConflict(schema.GroupResource{Resource: "pods"}, events[n-1].Object.Name, errors.New("the pod has just been created"))
	}
	events = slices.DeleteFunc(events, func(e PodEvent) bool { // keep the states that show a start, or cannot rule one out
		return !status.PodStarted(e.Object) && (e.Type != watch.Deleted || status.NeverStarted(e.Object))
	})
	p.store.updateActiveState(p.Key, func(a *activeRun) {
		if len(events) > 0 {
			a.deletedPod = events[len(events)-1].Object
		} else {
			a.ruledOut, a.ruledOutAt = submissionOf(p.Run, p.Run.Status), until
		}
		a.addRemembered(p)
	})
	return nil
}

// podHistory returns the events of the pod's name after a resource version. The pod must have been read from the API server.
func (p *Pass) podHistory(ctx context.Context, since string) (events []PodEvent, until string, _ error) {
	if p.Waiting != nil && isOlder(p.Waiting.ResourceVersion, since) {
		return nil, since, nil
	}
	return p.API.PodHistory(ctx, p.Named(layout.PodName(p.Run)), since)
}

func (p *Pass) startIsUnknown() bool {
	ended := p.Run.IsDone() || p.Run.DeletionTimestamp != nil || planner.HoldsFailedAttempt(p.Run)
	hasPod := p.Pod != nil && layout.RunUID(p.Pod) == p.Run.UID
	known := status.StepsStarted(p.Run.Status.Steps) || p.DeletedPod != nil || hasPod
	return !ended && !known && p.AttemptStarted()
}

// addRemembered adds what the reconciler remembers about the attempt's submission to the observation.
func (a *activeRun) addRemembered(p *Pass) {
	current := submissionOf(p.Run, p.Run.Status)
	if p.Pod != nil && layout.RunUID(p.Pod) == p.Run.UID {
		a.unused, a.ruledOut = submission{}, submission{}
	}
	p.DeletedPod = nil
	if pod := a.deletedPod; pod != nil {
		isOfAttempt := current.attempt == attemptID{runUID: layout.RunUID(pod), podName: pod.Name}
		if isOfAttempt && !isOlder(pod.ResourceVersion, current.version) {
			p.DeletedPod = pod
		}
	}
	p.SubmissionUnused = current.version != "" && a.unused == current
	deletedUnstarted := p.DeletedPod != nil && status.NeverStarted(p.DeletedPod)
	p.StartRuledOut = p.SubmissionUnused || a.ruledOut == current || deletedUnstarted

	// The next submission must be later than the events of this one, so that they are never taken for its own.
	p.PodsVersion = p.r.parts.Caches.PodsVersion()
	if isOlder(p.PodsVersion, a.ruledOutAt) && a.ruledOut == current {
		p.PodsVersion = a.ruledOutAt
	}
	if p.DeletedPod != nil && isOlder(p.PodsVersion, p.DeletedPod.ResourceVersion) {
		p.PodsVersion = p.DeletedPod.ResourceVersion
	}
}

// isOlder reports whether the resource version a is not later than b. It returns false if they cannot be compared.
func isOlder(a, b string) bool {
	order, err := wire.CompareResourceVersions(a, b)
	return err == nil && order <= 0
}

// PodGone records the last state of a deleted pod whose run has not completed. If final is false, the watch missed the deletion, and
// the pod may have done anything since that state.
func (r *Reconciler) PodGone(pod *corev1.Pod, final bool) {
	key := runKeyOf(pod)
	belongsToRun := key.Name != "" && layout.RunUID(pod) != ""
	if belongsToRun && (final || status.IsComplete(pod)) {
		r.store.updateActiveState(key, func(a *activeRun) { a.runUID, a.deletedPod = cmp.Or(a.runUID, layout.RunUID(pod)), pod })
	}
}

func runKeyOf(pod *corev1.Pod) types.NamespacedName {
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[crds.LabelTaskRun]}
	if controller := metav1.GetControllerOf(pod); controller != nil && controller.Kind == crds.KindTaskRun {
		key.Name = controller.Name
	}
	return key
}
