package tracing

import (
	"context"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"k8s.io/klog/v2"
)

const (
	// maxQueuedSpans limits the spans that wait for export. Each takes 1 to 2 KB.
	maxQueuedSpans = 4096
	// A batch is sent when it reaches maxBatchSize, or every batchInterval.
	maxBatchSize  = 512
	batchInterval = 2 * time.Second
	// flushTimeout limits how long shutdown waits for the collector.
	flushTimeout = 2 * time.Second
)

// batchProcessor exports finished spans in batches. Unlike the SDK's batch processor, it starts no
// goroutine when it is created, and it reports dropped spans.
type batchProcessor struct {
	exporter         sdktrace.SpanExporter
	hooks            Trace
	queue            chan sdktrace.ReadOnlySpan
	batch            []sdktrace.ReadOnlySpan // spans for the next export; used only by exportLoop
	lastExportFailed bool                    // whether the last export failed; used only by exportLoop
}

func newBatchProcessor(exporter sdktrace.SpanExporter, hooks Trace) *batchProcessor {
	return &batchProcessor{exporter: exporter, hooks: hooks, queue: make(chan sdktrace.ReadOnlySpan, maxQueuedSpans)}
}

// OnStart does nothing.
func (*batchProcessor) OnStart(context.Context, sdktrace.ReadWriteSpan) {}

// OnEnd queues a span, or drops it if the queue is full. It never blocks.
func (s *batchProcessor) OnEnd(span sdktrace.ReadOnlySpan) {
	if !span.SpanContext().IsSampled() {
		return
	}
	select {
	case s.queue <- span:
	default:
		s.hooks.reportDropped(Full, 1)
	}
}

// Shutdown does nothing. The processor stops when the context of exportLoop is cancelled.
func (*batchProcessor) Shutdown(context.Context) error { return nil }

// ForceFlush does nothing.
func (*batchProcessor) ForceFlush(context.Context) error { return nil }

// exportLoop exports spans until ctx is done and then flushes the queued spans.
func (s *batchProcessor) exportLoop(ctx context.Context) {
	tick := time.NewTicker(batchInterval)
	defer tick.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-tick.C:
			s.sendBatch(ctx)
		case span := <-s.queue:
			if s.batch = append(s.batch, span); len(s.batch) == maxBatchSize {
				s.sendBatch(ctx)
			}
		}
	}
	s.flush(context.WithoutCancel(ctx))
}

func (s *batchProcessor) flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	for more := true; more && ctx.Err() == nil; {
		for more = true; more && len(s.batch) < maxBatchSize; {
			select {
			case span := <-s.queue:
				s.batch = append(s.batch, span)
			default:
				more = false
			}
		}
		s.sendBatch(ctx)
	}
	s.hooks.reportDropped(Undelivered, len(s.batch)+len(s.queue))
}

// sendBatch exports the current batch and drops it if the export fails. If ctx was cancelled, it
// keeps the batch so that flush can retry it.
func (s *batchProcessor) sendBatch(ctx context.Context) {
	if len(s.batch) == 0 {
		return
	}
	err := s.exporter.ExportSpans(ctx, s.batch)
	if ctx.Err() != nil && err != nil {
		return
	}
	if err == nil {
		s.hooks.reportDelivered(len(s.batch))
	} else {
		s.hooks.reportDropped(Undelivered, len(s.batch))
	}
	if failing := err != nil; failing != s.lastExportFailed {
		s.lastExportFailed = failing
		s.logExportState(ctx, err)
	}
	clear(s.batch)
	s.batch = s.batch[:0]
}

// logExportState logs that exports have started to fail or have recovered.
func (s *batchProcessor) logExportState(ctx context.Context, err error) {
	log := klog.FromContext(ctx)
	if err != nil {
		log.Info("Cannot export spans; dropping them", "err", err)
		return
	}
	log.Info("Span export recovered")
}
