package reflector

import (
	"context"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// listing is a list on its way to the sink.
type listing struct {
	r      *Reflector
	began  time.Time
	begun  bool // the sink was told
	items  int
	gap    bool
	format wire.Format // of the response
	stamp  uint64      // what was refused after it, this list has refused

	deadline *time.Timer // ends one that is streamed; nil for pages
	until    time.Time   // when it does; later by what the sink was waited for
}

// page reads one answer.
func (l *listing) page(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (wire.ListMeta, error) {
	s, err := l.r.open(ctx, request, opts)
	if err != nil {
		return wire.ListMeta{}, err
	}
	defer s.close()
	l.begin()
	defer func() { l.format = s.detected }()
	return l.r.readList(s, func(o *wire.Object, err error) error { return l.item(ctx, o, err) })
}

// begin tells the sink of the list, once the server has begun to answer: an
// outage is not a series of lists.
func (l *listing) begin() {
	if !l.begun {
		l.r.sink.Begin()
		l.begun, l.stamp = true, l.r.stamp()
	}
}

// item takes one object of a page, or what is known of one that could not be
// read.
func (l *listing) item(ctx context.Context, o *wire.Object, err error) error {
	l.items++
	if err != nil {
		l.unreadable(err)
		return nil
	}
	l.give(ctx, "", o)
	return nil
}

// give offers an object to the sink, once that has room for it.
func (l *listing) give(ctx context.Context, event wire.EventType, o *wire.Object) {
	l.awaitRoom(ctx)
	l.gap = l.r.updateQuarantine(event, o, l.r.sink.Item(o)) || l.gap
}

// awaitRoom waits for the sink, which is not the server's fault: the deadline stands still.
func (l *listing) awaitRoom(ctx context.Context) {
	if l.r.cfg.Room == nil {
		return
	}
	from := time.Now()
	running := l.deadline != nil && l.deadline.Stop()
	l.r.cfg.Room(ctx)
	if running {
		l.until = l.until.Add(time.Since(from))
		l.deadline.Reset(time.Until(l.until))
	}
}

func (l *listing) unreadable(err error) {
	refusal := unreadable(err)
	l.r.refuse(refusal)
	l.gap = !l.r.confine(refusal) || l.gap
	if refusal.Key.Name != "" {
		l.r.sink.Keep(refusal.Key)
	}
}

func (l *listing) commit(resourceVersion string, done List) {
	l.begin() // a list may be empty
	if l.items == 0 && l.format == wire.Protobuf {
		l.r.checkSink()
	}
	if l.r.misconfigured.Load() != nil {
		l.abort()
		return
	}
	l.r.sink.Commit(resourceVersion)
	l.r.releaseBefore(l.stamp)
	done.Items, done.Took = l.items, time.Since(l.began)
	l.r.cfg.Trace.listed(done)
}

func (l *listing) abort() {
	if l.begun {
		l.r.sink.Abort()
	}
}
