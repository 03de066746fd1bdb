// Package events sends Kubernetes Events without blocking the reconcilers.
//
// client-go's broadcaster has one queue and one sender, so a flood of progress events
// pushes out the events that report a result. A [Recorder] gives warnings and Succeeded
// events their own queue and senders.
package events

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/tools/record/util"
	"k8s.io/client-go/tools/reference"
	"k8s.io/klog/v2"

	"millrace/reconcile/call"
)

const (
	component = "millrace"

	finalCapacity    = 10_000
	finalSenders     = 4
	progressCapacity = 200

	maxAttempts  = 12
	retryDelay   = 10 * time.Second
	flushTimeout = 2 * time.Second
)

// A Recorder queues events and sends them in the background.
type Recorder struct {
	core       rest.Interface
	count      func(priority, result string)
	correlator *record.EventCorrelator

	final, progress queue

	closing chan struct{}
	cancel  context.CancelFunc
	senders sync.WaitGroup
}

type queue struct {
	priority string
	events   chan *corev1.Event
}

// Start returns a running Recorder. It calls count once for each event, with the priority
// "final" or "progress" and the result "sent", "queue_full", "rate_limited" or "error".
func Start(core rest.Interface, count func(priority, result string)) *Recorder {
	ctx, cancel := context.WithCancel(context.Background())
	r := &Recorder{
		core: core, count: count, cancel: cancel, closing: make(chan struct{}),
		final:    queue{"final", make(chan *corev1.Event, finalCapacity)},
		progress: queue{"progress", make(chan *corev1.Event, progressCapacity)},
		// The default rate limit ignores the reason, so a long PipelineRun would spend it
		// on Running events and lose Succeeded.
		correlator: record.NewEventCorrelatorWithOptions(record.CorrelatorOptions{SpamKeyFunc: func(e *corev1.Event) string {
			return string(e.InvolvedObject.UID) + e.Reason
		}}),
	}
	for range finalSenders {
		r.senders.Go(func() { r.run(ctx, r.final) })
	}
	r.senders.Go(func() { r.run(ctx, r.progress) })
	return r
}

// Event queues an event, or drops it if its queue is full.
func (r *Recorder) Event(object runtime.Object, eventType, reason, message string) {
	q := r.progress
	if eventType == corev1.EventTypeWarning || reason == "Succeeded" {
		q = r.final
	}
	ref, err := reference.GetReference(scheme.Scheme, object)
	if err != nil {
		klog.Background().Error(err, "Dropped an event for an unknown kind of object", "reason", reason)
		r.count(q.priority, "error")
		return
	}
	now := metav1.Now()
	select {
	case q.events <- &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: ref.Namespace, Name: util.GenerateEventName(ref.Name, now.UnixNano())},
		InvolvedObject: *ref, Type: eventType, Reason: reason, Message: message,
		FirstTimestamp: now, LastTimestamp: now, Count: 1,
		Source: corev1.EventSource{Component: component}, ReportingController: component,
	}:
	default:
		r.count(q.priority, "queue_full")
	}
}

// Close sends the queued events, for at most two seconds, and stops the senders.
func (r *Recorder) Close() {
	defer r.cancel()
	defer time.AfterFunc(flushTimeout, r.cancel).Stop()
	close(r.closing)
	r.senders.Wait()
}

func (r *Recorder) run(ctx context.Context, q queue) {
	for ctx.Err() == nil {
		select {
		case event := <-q.events:
			r.count(q.priority, r.send(ctx, event))
		case <-r.closing:
			if len(q.events) == 0 {
				return
			}
		}
	}
}

func (r *Recorder) send(ctx context.Context, event *corev1.Event) (result string) {
	correlated, err := r.correlator.EventCorrelate(event)
	if err != nil {
		return "error"
	}
	if correlated.Skip {
		return "rate_limited"
	}
	for attempt := 1; ; attempt++ {
		err := r.write(ctx, correlated)
		if err == nil || apierrors.IsAlreadyExists(err) {
			return "sent"
		}
		if call.IsAnswer(err) || attempt == maxAttempts {
			klog.Background().V(2).Info("Dropped an event", "event", klog.KObj(event), "reason", event.Reason, "err", err)
			return "error"
		}
		select {
		case <-time.After(retryDelay):
		case <-r.closing:
			return "error"
		}
	}
}

// write raises the count of a repeated event. It creates an event that is new or has expired.
func (r *Recorder) write(ctx context.Context, c *record.EventCorrelateResult) error {
	if c.Event.Count > 1 {
		err := r.core.Patch(types.StrategicMergePatchType).Namespace(c.Event.Namespace).Resource("events").
			Name(c.Event.Name).Body(c.Patch).Do(ctx).Error()
		if !apierrors.IsNotFound(err) {
			return err
		}
	}
	return r.core.Post().Namespace(c.Event.Namespace).Resource("events").Body(c.Event).Do(ctx).Error()
}
