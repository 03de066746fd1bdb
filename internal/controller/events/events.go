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
	sourceComponent = "millrace"

	resultQueueCapacity   = 10_000
	resultSenderCount     = 4
	progressQueueCapacity = 200

	maxAttempts  = 12
	retryDelay   = 10 * time.Second
	flushTimeout = 2 * time.Second
)

// A Recorder queues events and sends them in the background.
type Recorder struct {
	coreClient rest.Interface
	countEvent func(priority, result string)
	correlator *record.EventCorrelator

	resultQueue, progressQueue eventQueue

	closing chan struct{}
	cancel  context.CancelFunc
	senders sync.WaitGroup
}

type eventQueue struct {
	priority string
	events   chan *corev1.Event
}

// Start returns a running Recorder. It calls count once for each event, with the priority
// "final" or "progress" and the result "sent", "queue_full", "rate_limited" or "error".
func Start(core rest.Interface, count func(priority, result string)) *Recorder {
	ctx, cancel := context.WithCancel(context.Background())
	r := &Recorder{
		coreClient: core, countEvent: count, cancel: cancel, closing: make(chan struct{}),
		resultQueue:   eventQueue{"final", make(chan *corev1.Event, resultQueueCapacity)},
		progressQueue: eventQueue{"progress", make(chan *corev1.Event, progressQueueCapacity)},
		// Rate-limit by object and reason. client-go's default ignores the reason, so a long
		// PipelineRun would use up its limit on Running events and lose the Succeeded event.
		correlator: record.NewEventCorrelatorWithOptions(record.CorrelatorOptions{SpamKeyFunc: func(e *corev1.Event) string {
			return string(e.InvolvedObject.UID) + e.Reason
		}}),
	}
	for range resultSenderCount {
		r.senders.Go(func() { r.runSender(ctx, r.resultQueue) })
	}
	r.senders.Go(func() { r.runSender(ctx, r.progressQueue) })
	return r
}

// Event queues an event, or drops it if its queue is full.
func (r *Recorder) Event(object runtime.Object, eventType, reason, message string) {
	q := r.progressQueue
	if eventType == corev1.EventTypeWarning || reason == "Succeeded" {
		q = r.resultQueue
	}
	ref, err := reference.GetReference(scheme.Scheme, object)
	if err != nil {
		klog.Background().Error(err, "Dropped an event for an unknown kind of object", "reason", reason)
		r.countEvent(q.priority, "error")
		return
	}
	now := metav1.Now()
	select {
	case q.events <- &corev1.Event{
		Namespace: ref.Namespace, Name: util.GenerateEventName(ref.Name, now.UnixNano()),
		InvolvedObject: *ref, Type: eventType, Reason: reason, Message: message,
		FirstTimestamp: now, LastTimestamp: now, Count: 1,
		Source: corev1.EventSource{Component: sourceComponent}, ReportingController: sourceComponent,
	}:
	default:
		r.countEvent(q.priority, "queue_full")
	}
}

// Close sends the queued events, for at most two seconds, and stops the senders.
func (r *Recorder) Close() {
	defer r.cancel()
	defer time.AfterFunc(flushTimeout, r.cancel).Stop()
	close(r.closing)
	r.senders.Wait()
}

func (r *Recorder) runSender(ctx context.Context, q eventQueue) {
	for ctx.Err() == nil {
		select {
		case event := <-q.events:
			r.countEvent(q.priority, r.sendWithRetry(ctx, event))
		case <-r.closing:
			if len(q.events) == 0 {
				return
			}
		}
	}
}

func (r *Recorder) sendWithRetry(ctx context.Context, event *corev1.Event) (result string) {
	correlated, err := r.correlator.EventCorrelate(event)
	if err != nil {
		return "error"
	}
	if correlated.Skip {
		return "rate_limited"
	}
	for attempt := 1; ; attempt++ {
		err := r.patchOrCreate(ctx, correlated)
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

// patchOrCreate increments the count of a repeated event, or creates it if it is new or has
// expired.
func (r *Recorder) patchOrCreate(ctx context.Context, c *record.EventCorrelateResult) error {
	if c.Event.Count > 1 {
		err := r.coreClient.Patch(types.StrategicMergePatchType).Namespace(c.Event.Namespace).Resource("events").
			Name(c.Event.Name).Body(c.Patch).Do(ctx).Error()
		if !apierrors.IsNotFound(err) {
			return err
		}
	}
	return r.coreClient.Post().Namespace(c.Event.Namespace).Resource("events").Body(c.Event).Do(ctx).Error()
}
