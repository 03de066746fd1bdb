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
	workers        = 16
	queueLength    = 256      // events per worker
	maxQueuedBytes = 32 << 20 // total for all workers

	// The retry policy matches Tekton's. The exponential delays add up to 20 s.
	maxRetries, retryPeriod = 10, 10 * time.Millisecond
	requestTimeout          = 10 * time.Second
	eventTimeout            = 30 * time.Second

	// At shutdown, the sender polls until its queues are empty. The first wait lets the last status
	// writes reach the cache.
	flushPollInterval, flushTimeout = 250 * time.Millisecond, 2 * time.Second
)

// A Result reports whether an event was delivered.
type Result string

// These are the possible Results.
const (
	Sent    Result = "sent"
	Failed  Result = "failed"  // rejected by the sink, or out of retries
	Dropped Result = "dropped" // the queue was full, or the sender stopped
)

// Config configures a Sender. Only Transport is optional.
type Config struct {
	Sink      func(kind string) string // returns the current sink URL; "" disables events
	ManagedBy []string                 // values of spec.managedBy whose runs get events
	Recorder  call.Recorder
	Count     func(Result)
	Transport http.RoundTripper
}

// A Sender delivers CloudEvents. The events of one run share a queue and arrive in order.
type Sender struct {
	cfg         Config
	queues      [workers]chan *queuedEvent
	queuedBytes atomic.Int64 // the total size of the runs that are queued or being sent
}

// New returns a Sender. It sends nothing until Run is called.
func New(cfg Config) *Sender {
	if cfg.Transport == nil {
		cfg.Transport = &http.Transport{Proxy: http.ProxyFromEnvironment, MaxIdleConnsPerHost: workers, IdleConnTimeout: time.Minute}
	}
	s := &Sender{cfg: cfg}
	for i := range s.queues {
		s.queues[i] = make(chan *queuedEvent, queueLength)
	}
	return s
}

func (s *Sender) enqueue(n queuedEvent) {
	if s.queuedBytes.Add(int64(n.run.Size())) <= maxQueuedBytes {
		select {
		case s.queues[crc32.ChecksumIEEE([]byte(n.run.UID()))%workers] <- &n:
			return
		default:
		}
	}
	s.recordResult(&n, Dropped)
}

func (s *Sender) recordResult(n *queuedEvent, result Result) {
	s.queuedBytes.Add(-int64(n.run.Size()))
	s.cfg.Count(result)
}

// Run delivers events until ctx ends, and then flushes the queues for up to two seconds.
func (s *Sender) Run(ctx context.Context) error {
	client, err := cehttp.New(cehttp.WithClient(http.Client{Transport: s.cfg.Transport, Timeout: requestTimeout, CheckRedirect: keepTLS}))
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
					s.recordResult(n, s.deliver(sending, client, n))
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
	for range flushTimeout / flushPollInterval {
		if <-time.After(flushPollInterval); s.queuedBytes.Load() == 0 {
			return
		}
	}
}

// keepTLS rejects a redirect from HTTPS to plain HTTP, because an event holds a run's params and results.
func keepTLS(req *http.Request, via []*http.Request) error {
	const maxRedirects = 10
	if via[0].URL.Scheme == "https" && req.URL.Scheme != "https" {
		return errors.New("the sink redirects to plain HTTP; serve that address with TLS, or set it as the sink")
	} else if len(via) >= maxRedirects {
		return errors.New("the sink sent too many redirects")
	}
	return nil
}

func (s *Sender) deliver(ctx context.Context, client *cehttp.Protocol, n *queuedEvent) Result {
	sink := s.cfg.Sink(n.kind)
	if ctx.Err() != nil || sink == "" {
		return Dropped
	}
	if err := send(cecontext.WithTarget(ctx, sink), client, n); err != nil {
		// The error can contain the sink's URL, so it is logged but left out of the Kubernetes
		// Event.
		klog.FromContext(ctx).Error(err, "Cannot send a CloudEvent", "type", n.eventType(), "run", n.run.Key())
		s.cfg.Recorder.Event(n.runReference(), corev1.EventTypeWarning, "CloudEventFailed", "Could not send "+n.eventType()+"; see the controller's log")
		return Failed
	}
	s.cfg.Recorder.Event(n.runReference(), corev1.EventTypeNormal, "CloudEventSent", "Sent "+n.eventType())
	return Sent
}

func send(ctx context.Context, client *cehttp.Protocol, n *queuedEvent) error {
	e, err := n.toCloudEvent()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, eventTimeout)
	defer cancel()
	ctx = cecontext.WithRetriesExponentialBackoff(ctx, retryPeriod, maxRetries)
	response, result := client.Request(ctx, binding.ToMessage(e)) // not client.Send, which reads error responses without a size limit
	if response != nil {
		err = response.Finish(nil)
	}
	if protocol.IsACK(result) {
		return nil
	}
	return errors.Join(result, err)
}
