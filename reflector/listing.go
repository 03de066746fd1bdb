package reflector

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// listing tracks one paged or streaming list while it is delivered to the sink.
type listing struct {
	reflector   *Reflector
	startTime   time.Time
	sinkStarted bool // Sink.Begin was called
	itemCount   int
	needsRelist bool
	format      wire.Format
	startSeq    uint64 // the quarantine's sequence number when the list began

	deadlineTimer *time.Timer // cancels a streaming list; nil for a paged list
	deadline      time.Time   // when deadlineTimer fires
}

func (l *listing) readPage(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (wire.ListMeta, error) {
	s, err := l.reflector.open(ctx, request, opts)
	if err != nil {
		return wire.ListMeta{}, err
	}
	defer s.close()
	l.begin()
	defer func() { l.format = s.detectedFormat }()
	return l.reflector.readList(s, func(o *wire.Object, err error) error { return l.handleItem(ctx, o, err) })
}

// begin calls Sink.Begin once. Callers wait until the server responds, so that an outage does not
// start a list on every retry.
func (l *listing) begin() {
	if !l.sinkStarted {
		l.reflector.sink.Begin()
		l.sinkStarted, l.startSeq = true, l.reflector.quarantineSeq()
	}
}

// handleItem handles one object of a page, or the error from parsing it.
func (l *listing) handleItem(ctx context.Context, o *wire.Object, err error) error {
	l.itemCount++
	if err != nil {
		l.skipItem(err)
		return nil
	}
	l.deliverItem(ctx, "", o)
	return nil
}

func (l *listing) deliverItem(ctx context.Context, event wire.EventType, o *wire.Object) {
	l.waitForSink(ctx)
	l.needsRelist = l.reflector.updateQuarantine(event, o, l.reflector.sink.Item(o)) || l.needsRelist
}

// waitForSink applies Config.Room. The deadline is paused, because the server is not at fault.
func (l *listing) waitForSink(ctx context.Context) {
	if l.reflector.cfg.Room == nil {
		return
	}
	waitStart := time.Now()
	running := l.deadlineTimer != nil && l.deadlineTimer.Stop()
	l.reflector.cfg.Room(ctx)
	if running {
		l.deadline = l.deadline.Add(time.Since(waitStart))
		l.deadlineTimer.Reset(time.Until(l.deadline))
	}
}

func (l *listing) skipItem(err error) {
	refusal := parseRefusal(err)
	l.reflector.reportRejection(refusal)
	l.needsRelist = !l.reflector.addToQuarantine(refusal) || l.needsRelist
	if refusal.Key.Name != "" {
		l.reflector.sink.Keep(refusal.Key)
	}
}

func (l *listing) commit(resourceVersion string, summary List) {
	l.begin() // The list may be empty.
	if l.itemCount == 0 && l.format == wire.Protobuf {
		l.reflector.checkSink()
	}
	if l.reflector.fatalErr.Load() != nil {
		l.abort()
		return
	}
	l.reflector.sink.Commit(resourceVersion)
	l.reflector.releaseUpTo(l.startSeq)
	summary.Items, summary.Took = l.itemCount, time.Since(l.startTime)
	l.reflector.cfg.Trace.onListed(summary)
}

func (l *listing) abort() {
	if l.sinkStarted {
		l.reflector.sink.Abort()
	}
}
