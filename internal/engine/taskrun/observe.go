package taskrun

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/layout"
)

// observe reads the run and its related objects. It leaves Run nil if the run does not exist.
// It uses the caches, unless the outcome of an earlier write is unknown.
func (p *Pass) observe(ctx context.Context) error {
	bypassCache := p.r.parts.Gate.InDoubt(p.Key)
	if err := p.observeRun(ctx, bypassCache); err != nil || p.Run == nil || !planner.Manages(p.Config.ManagedBy, p.Run) {
		return err // make no API calls for another controller's run
	}
	if err := p.observePod(ctx, bypassCache); err != nil {
		return err
	}
	lacksPod := p.Pod == nil && !p.Run.IsDone()
	if b := p.store.getActiveState(p.Key).backoff; lacksPod && b.attempt == currentAttempt(p.Run) && b.until.After(time.Now()) {
		p.NotBefore = b.until
	}
	switch {
	case bypassCache:
		p.r.parts.Gate.Clear(p.Key)
	case p.inCreateBackoff(time.Now()):
		return nil // the run is waiting to retry a rejected pod, so skip the remaining reads
	case p.stillWaitsForQuota():
		p.podWasAbsent, p.runNotReread = true, true
	case lacksPod && p.Run.Status.TaskSpec != nil && p.Run.DeletionTimestamp == nil:
		if err := p.rereadRun(ctx); err != nil || p.Run == nil {
			return err
		}
	}
	if err := p.observeMissingPod(ctx); err != nil {
		return err
	}
	for _, f := range p.r.features {
		if f.Observe != nil {
			if held, err := f.Observe(ctx, p); held || err != nil {
				return err
			}
		}
	}
	return p.ObservePodInputs(ctx)
}

// ObservePodInputs reads the definitions, LimitRanges and Secrets that a pod needs.
func (p *Pass) ObservePodInputs(ctx context.Context) (err error) {
	if err := p.observeTask(ctx); err != nil || p.Pod != nil || p.Run.IsDone() {
		return err
	}
	for _, f := range p.r.features {
		if f.ObservePodInputs != nil {
			if err := f.ObservePodInputs(ctx, p); err != nil {
				return err
			}
		}
	}
	if group := p.Run.Labels[placement.LabelGroup]; group != "" && p.r.parts.Caches.PreviousNode != nil {
		p.PreviousNode = p.r.parts.Caches.PreviousNode(p.Run.Namespace, group)
	}
	p.LimitRanges, err = p.r.parts.Caches.LimitRanges(p.Key.Namespace)
	if err != nil {
		return fmt.Errorf("read LimitRanges: %w", err)
	}
	return p.observeCredentials(ctx)
}

func (p *Pass) observeRun(ctx context.Context, fromServer bool) (err error) {
	p.Run, p.DecodeErr, err = p.r.runClient.Read(ctx, p.Key, fromServer)
	return err
}

// inCreateBackoff reports whether the run is waiting to retry a rejected pod creation.
func (p *Pass) inCreateBackoff(now time.Time) bool {
	return p.NotBefore.After(now) && p.Run.Status.TaskSpec != nil && !p.Run.IsCancelled()
}

// stillWaitsForQuota reports whether the run is unchanged since a ResourceQuota rejected its pod. The next attempt needs no read of the run:
// it is a dry run, and a real pod follows only after a status write, which fails if the cached run is stale.
func (p *Pass) stillWaitsForQuota() bool {
	b := p.store.getActiveState(p.Key).backoff
	unchangedSinceRejection := b.attempt == currentAttempt(p.Run) && b.overQuotaAt != "" && b.overQuotaAt == p.Run.ResourceVersion
	mayHavePod := p.Pod != nil || p.Waiting != nil || planner.PodSubmitted(p.Run)
	return unchangedSinceRejection && !mayHavePod
}

// SetPod records the pod that has the attempt's pod name, as either Pod or Waiting.
func (p *Pass) SetPod(pod *corev1.Pod) {
	p.Pod, p.Waiting = pod, nil
	if layout.IsWaiting(pod) {
		p.Pod, p.Waiting = nil, pod
	}
}

// rereadRun reads the run from the API server if its pod is missing. After a controller restart the cached run may be stale.
func (p *Pass) rereadRun(ctx context.Context) error {
	if err := p.observeRun(ctx, true); err != nil || p.Run == nil {
		return err
	}
	return p.observePod(ctx, false)
}

func (p *Pass) observePod(ctx context.Context, bypassCache bool) error {
	key := types.NamespacedName{Namespace: p.Run.Namespace, Name: layout.PodName(p.Run)}
	p.PodFromServer, p.Waiting = false, nil
	if !bypassCache {
		pod, ok, err := p.r.parts.Caches.Pod(key)
		if err != nil {
			return fmt.Errorf("read pod: %w", err)
		}
		if ok && layout.IsWaiting(&pod) { // the attempt has no pod, unless the cache has yet to show the adoption
			p.Waiting, ok = &pod, false
		}
		if ok && (len(pod.Spec.Containers) > 0 || !metav1.IsControlledBy(&pod, p.Run)) {
			p.Pod = &pod
			return nil
		}
		if !ok && !p.mayHaveUncachedPod() {
			return nil
		}
		// A cached pod without containers is corrupt: an object of another kind was decoded as a
		// pod. Read the pod from the API server, because no watch event may come to correct the
		// cache.
	}
	return p.readPod(ctx)
}

// mayHaveUncachedPod reports whether a miss in the pod cache needs a read from the API server. A pod that lost its
// label is not cached. The run may have one if its steps are running, or if the last read found one.
func (p *Pass) mayHaveUncachedPod() bool {
	return !p.Run.IsDone() && (status.StepsStarted(p.Run.Status.Steps) || p.store.getActiveState(p.Key).uncachedAttempt == currentAttempt(p.Run))
}

// readPod reads the pod from the API server, and makes the next reconcile wait for the pod cache.
func (p *Pass) readPod(ctx context.Context) error {
	pod, err := p.API.GetPod(ctx, p.Named(layout.PodName(p.Run)))
	p.PodFromServer = err == nil || apierrors.IsNotFound(err)
	if apierrors.IsNotFound(err) {
		p.Waiting = nil
		return nil
	}
	if err != nil {
		return fmt.Errorf("get pod: %w", err)
	}
	p.SetPod(pod)
	// In a cluster shared with Tekton, only pods with the label crds.LabelEngine are cached. A pod lacks it if Tekton created the pod just
	// before the run got that label.
	cached := pod.Labels[crds.LabelTaskRun] != "" && (pod.Labels[crds.LabelEngine] != "" || p.Run.Labels[crds.LabelEngine] == "")
	p.PodUncached = !cached && p.Pod != nil
	if cached {
		p.WrotePod(pod.ResourceVersion)
	}
	return nil
}

// observeNode reads the state of the node that the attempt's pod is bound to. That may be a waiting pod.
func (p *Pass) observeNode() {
	p.NodeState = ""
	if pod := cmp.Or(p.Pod, p.Waiting); pod != nil && pod.Spec.NodeName != "" && p.r.parts.Caches.NodeState != nil {
		p.NodeState = p.r.parts.Caches.NodeState(pod.Spec.NodeName)
	}
}
