// Package cloudevents sends Tekton's CloudEvents for TaskRuns, PipelineRuns and CustomRuns.
//
//	indexer ──▶ Handler ──▶ bounded queues ──▶ Run ──HTTP──▶ sink
//
// Events come from changes in the cache, so a slow sink never delays a reconcile.
// The initial list produces none.
package cloudevents

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cloudevents/sdk-go/v2/binding"
	cecontext "github.com/cloudevents/sdk-go/v2/context"
	"github.com/cloudevents/sdk-go/v2/protocol"
	cehttp "github.com/cloudevents/sdk-go/v2/protocol/http"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/reconcile/call"
)

const (
	workers     = 16
	queueLength = 256      // per worker
	queueBytes  = 32 << 20 // shared by all workers

	// Tekton's retries. Their delays add up to 20 s.
	retries, retryPeriod = 10, 10 * time.Millisecond
	requestTimeout       = 10 * time.Second
	eventTimeout         = 30 * time.Second

	// At shutdown, the last status writes get watchDelay to reach the cache.
	watchDelay, flushTimeout = 250 * time.Millisecond, 2 * time.Second
)

// A Result is the delivery outcome of an event.
type Result string

// These are the possible Results.
const (
	Sent    Result = "sent"
	Failed  Result = "failed"  // rejected by the sink, or out of retries
	Dropped Result = "dropped" // the queue was full, or the sender stopped
)

// Config configures a Sender. Only Transport is optional.
type Config struct {
	Sink      func(kind string) string // the current URL; "" disables events
	ManagedBy []string                 // values of spec.managedBy whose runs get events
	Recorder  call.Recorder
	Count     func(Result)
	Transport http.RoundTripper
}

// A Sender delivers events. Those of one run share a queue and arrive in order.
type Sender struct {
	cfg    Config
	queues [workers]chan *notification
	bytes  atomic.Int64 // the total size of the runs that are queued or being sent
}

// New returns a Sender. It sends nothing until Run is called.
func New(cfg Config) *Sender {
	if cfg.Transport == nil {
		cfg.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: workers, IdleConnTimeout: time.Minute}
	}
	s := &Sender{cfg: cfg}
	for i := range s.queues {
		s.queues[i] = make(chan *notification, queueLength)
	}
	return s
}

func (s *Sender) enqueue(n notification) {
	if s.bytes.Add(int64(n.run.Size())) <= queueBytes {
		select {
		case s.queues[crc32.ChecksumIEEE([]byte(n.run.UID()))%workers] <- &n:
			return
		default:
		}
	}
	s.finish(&n, Dropped)
}

func (s *Sender) finish(n *notification, result Result) {
	s.bytes.Add(-int64(n.run.Size()))
	s.cfg.Count(result)
}

// Run delivers events until ctx ends, and then flushes the queues for up to two seconds.
func (s *Sender) Run(ctx context.Context) error {
	client, err := cehttp.New(cehttp.WithClient(http.Client{Transport: s.cfg.Transport, Timeout: requestTimeout}))
	if err != nil {
		return fmt.Errorf("create the CloudEvents client: %w", err)
	}
	defer client.Client.CloseIdleConnections()
	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	var group sync.WaitGroup
	for _, queue := range s.queues {
		group.Go(func() {
			for sending.Err() == nil || len(queue) > 0 {
				select {
				case n := <-queue:
					s.finish(n, s.deliver(sending, client, n))
				case <-sending.Done():
				}
			}
		})
	}
	<-ctx.Done()
	s.flush()
	stop()
	group.Wait()
	return nil
}

func (s *Sender) flush() {
	if s.cfg.Sink(crds.KindTaskRun) == "" {
		return
	}
	for range flushTimeout / watchDelay {
		if <-time.After(watchDelay); s.bytes.Load() == 0 {
			return
		}
	}
}

func (s *Sender) deliver(ctx context.Context, client *cehttp.Protocol, n *notification) Result {
	sink := s.cfg.Sink(n.kind)
	if ctx.Err() != nil || sink == "" {
		return Dropped
	}
	if err := send(cecontext.WithTarget(ctx, sink), client, n); err != nil {
		// Only the log gets the error, which can contain the sink's URL.
		klog.FromContext(ctx).Error(err, "Cannot send a CloudEvent", "type", n.eventType(), "run", n.run.Key())
		s.cfg.Recorder.Event(n.reference(), corev1.EventTypeWarning, "CloudEventFailed", "Could not send "+n.eventType()+"; see the controller's log")
		return Failed
	}
	s.cfg.Recorder.Event(n.reference(), corev1.EventTypeNormal, "CloudEventSent", "Sent "+n.eventType())
	return Sent
}

func send(ctx context.Context, client *cehttp.Protocol, n *notification) error {
	e, err := n.event()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, eventTimeout)
	defer cancel()
	ctx = cecontext.WithRetriesExponentialBackoff(ctx, retryPeriod, retries)
	response, result := client.Request(ctx, binding.ToMessage(e)) // Send would read an error's body without a limit
	if response != nil {
		err = response.Finish(nil)
	}
	if protocol.IsACK(result) {
		return nil
	}
	return errors.Join(result, err)
}
