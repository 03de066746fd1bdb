package taskrun

import (
	"context"
	"hash/crc32"
	"time"

	"k8s.io/klog/v2"

	"millrace/internal/base/kubetext"
	"millrace/reconcile"
)

// maxEventReads limits how many workers read pod events at once. A read scans all of a namespace's events in etcd, and can take
// seconds. Without the limit, a burst of pods that are slow to start would occupy every worker, and no other run would advance.
const maxEventReads = 2

// readPodEventsOrRequeue reads the pod's events, or requeues the run if too many other workers are reading events.
func (p *Pass) readPodEventsOrRequeue(ctx context.Context) (replan bool, result reconcile.Result) {
	select {
	case p.r.eventReads <- struct{}{}:
		defer func() { <-p.r.eventReads }()
		p.readPodEvents(ctx)
		return true, result
	default:
		spread := time.Duration(crc32.ChecksumIEEE([]byte(p.Key.String()))%1000) * time.Millisecond // so that a burst does not return at once
		return false, reconcile.Result{RequeueAfter: time.Second/2 + spread}
	}
}

// readPodEvents polls for the pod's latest warning event. A failed request does not fail the reconcile:
// the previous warning is kept until the next poll.
func (p *Pass) readPodEvents(ctx context.Context) {
	warning, err := p.API.Warning(ctx, p.Pod.Namespace, p.Pod.UID)
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot read the pod's events", "err", err)
		warning = p.Events.WarningFor(p.Pod.UID)
	}
	if p.Pod.Spec.NodeName != "" && kubetext.IsSchedulingWarning(warning) {
		warning = "" // the event is outdated
	}
	p.Events = p.Events.Next(p.Pod.UID, time.Now(), warning)
	p.store.updateActiveState(p.Key, func(a *activeRun) { a.lastEventCheck = p.Events })
}
