package reflector

import (
	"context"
	"errors"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// listProgress tracks one paged or streaming list while it is delivered to the sink.
type listProgress struct {
	reflector           *Reflector
	startTime           time.Time
	beginCalled         bool // true once Sink.Begin has been called
	itemCount           int
	needsRelist         bool
	rejectionSeqAtStart uint64 // quarantine.lastRejectionSeq when the list began

	// checkPending is true during the initial list, until the configuration has been checked against
	// the resource. Until then, wrongKindErrs holds back the errors that a wrong Config.Kind would
	// cause for every item.
	checkPending  bool
	wrongKindErrs []error
	deliveredItem bool // true once Sink.Item has been called
	isList        bool // true if the last page had the kind of a list
}

func (l *listProgress) readPage(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (wire.ListMeta, error) {
	s, err := l.reflector.openStream(ctx, request, opts)
	if err != nil {
		return wire.ListMeta{}, err
	}
	defer s.close()
	l.begin()
	meta, err := l.reflector.readList(s, func(o *wire.Object, err error) error { return l.handleItem(ctx, o, err) })
	l.isList = strings.HasSuffix(s.listType.Kind, "List")
	if err == nil && l.checkPending {
		err = l.checkFirstPage(ctx, s)
	}
	return meta, err
}

// begin calls Sink.Begin unless it has already done so. It is called only after the server has
// responded, so that retries during an outage do not each start a list in the sink.
func (l *listProgress) begin() {
	if !l.beginCalled {
		l.reflector.sink.Begin()
		l.beginCalled, l.rejectionSeqAtStart = true, l.reflector.lastRejectionSeq()
	}
}

// handleItem handles one object of a page, or the error from parsing it.
func (l *listProgress) handleItem(ctx context.Context, o *wire.Object, err error) error {
	l.itemCount++
	switch {
	case err == nil:
		l.deliverItem(ctx, "", o)
	case l.checkPending && errors.Is(err, wire.ErrWrongKind):
		l.wrongKindErrs = append(l.wrongKindErrs, err)
	default:
		l.skipItem(err)
	}
	return nil
}

func (l *listProgress) deliverItem(ctx context.Context, event wire.EventType, o *wire.Object) {
	if room := l.reflector.cfg.Room; room != nil {
		room(ctx)
	}
	l.deliveredItem = true
	l.needsRelist = l.reflector.updateQuarantine(event, o, l.reflector.sink.Item(o)) || l.needsRelist
}

func (l *listProgress) skipItem(err error) {
	refusal := refusalFromParseError(err)
	l.reflector.reportRejection(refusal)
	l.needsRelist = !l.reflector.addToQuarantine(refusal) || l.needsRelist
	l.reflector.sink.Keep(refusal.Key)
}

func (l *listProgress) commit(resourceVersion string, summary List) {
	l.begin() // An empty list may not have called Sink.Begin yet.
	if l.reflector.fatalErr.Load() != nil {
		l.abort()
		return
	}
	l.reflector.sink.Commit(resourceVersion)
	l.reflector.releaseRejectedUpTo(l.rejectionSeqAtStart)
	summary.Items, summary.Took = l.itemCount, time.Since(l.startTime)
	l.reflector.cfg.Trace.onListed(summary)
}

func (l *listProgress) abort() {
	if l.beginCalled {
		l.reflector.sink.Abort()
	}
}
