package prestart

import (
	"cmp"
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/timing"
	"millrace/internal/formats/waitingpod"
	"millrace/reconcile"
)

// Wrap returns the reconcile function for PipelineRuns. Before it calls next, it deletes the run's
// waiting pods that must give way or have lost their owner. Sync cannot do that, because it is not
// called for a run that is gone or whose own writes fail.
func (m *Manager) Wrap(next reconcile.Func) reconcile.Func {
	return func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		if _, _, cached := m.caches.pipelineRuns.Known(key); !cached {
			m.mu.Lock()
			delete(m.runs, key)
			m.mu.Unlock()
		}
		requeue := m.giveWay(ctx, key)
		result, err := next(ctx, key)
		if !result.Requeue && result.RequeueAfter >= 0 {
			result.RequeueAfter = timing.Soonest(result.RequeueAfter, requeue)
		}
		return result, err
	}
}

func (m *Manager) giveWay(ctx context.Context, key types.NamespacedName) (requeue time.Duration) {
	if m.caches.podsByRun.Len(key) == 0 {
		return 0
	}
	var deletions []deletion
	shortages := m.caches.shortages()
	for _, pod := range m.undeletedPods(key) {
		switch must, recheck := mustGiveWay(footprintOf(pod), shortages, time.Now()); {
		case metav1.GetControllerOf(pod) == nil: // the run was deleted with --cascade=orphan
			deletions = append(deletions, deletion{pod: pod, why: waitingpod.Unneeded})
		case must:
			deletions = append(deletions, deletion{pod: pod, why: waitingpod.GaveWay})
		default:
			requeue = timing.Soonest(requeue, recheck)
		}
	}
	if len(deletions) == 0 || m.hasOtherManager(key) {
		return requeue
	}
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	retry, err := m.deletePods(ctx, deletions, m.stateOf(key))
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot delete the run's waiting pods; retrying", "err", err)
	}
	return timing.Soonest(requeue, retry)
}

func (m *Manager) hasOtherManager(key types.NamespacedName) bool {
	run, cached, _ := indexer.Read[struct {
		Spec struct {
			ManagedBy string `json:"managedBy"`
		} `json:"spec"`
	}](m.caches.pipelineRuns).Get(key)
	own := m.parts.ManagedBy
	if len(own) == 0 {
		own = []string{crds.ManagedBy}
	}
	return cached && !slices.Contains(own, cmp.Or(run.Spec.ManagedBy, crds.ManagedBy))
}
