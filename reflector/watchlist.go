package reflector

import (
	"context"
	"errors"
	"time"

	"millrace/wire"
)

const (
	// watchListIdleTimeout is how long a streaming list may receive no data. A proxy or aggregated
	// API may never send the bookmark that ends the list. The timeout can be short, because the API
	// server waits at most 3 s for its watch cache to catch up, and then streams from memory.
	watchListIdleTimeout = 10 * time.Second
	// watchListDeadline limits the duration of a streaming list, excluding backpressure. Without
	// it, a server that keeps sending events but never the end-of-list bookmark would block the
	// sync forever. After the deadline the reflector uses a paged list, which has no deadline.
	watchListDeadline = 2 * time.Minute
)

// watchList performs a streaming list (KEP-3157): one watch request returns the existing objects, a
// bookmark, and then all later changes. It returns at the bookmark and leaves the stream open.
func (r *Reflector) watchList(ctx context.Context, m loopState) requestResult {
	l := listProgress{reflector: r, startTime: time.Now(), checkPending: m.rv == ""}
	s, err := r.openStream(ctx, r.newListOrWatchRequest(m), r.watchListOptions(m))
	if err != nil {
		return r.withRequestError(ctx, requestResult{}, "watch-list", err)
	}
	l.deadline = s.openedAt.Add(watchListDeadline)
	cancel := s.cancel // the runtime may keep a stopped timer, and s refers to the whole cache
	l.deadlineTimer = time.AfterFunc(watchListDeadline, func() { cancel(errWatchListDeadline) })
	defer l.deadlineTimer.Stop()
	s.idleTimeout = watchListIdleTimeout
	l.begin()
	resourceVersion, err := l.readInitialEvents(ctx, s)
	if err != nil {
		l.abort()
		s.close()
		return r.withStreamError(ctx, s, requestResult{gotHTTPSuccess: true}, "watch-list", err, errWatchListClosed)
	}
	s.idleTimeout = r.cfg.SilenceTimeout
	l.commit(resourceVersion, List{Cause: m.relistCause, Streamed: true, Pages: 1})
	return requestResult{reason: endComplete, endedAt: time.Now(), rv: resourceVersion, needsRelist: l.needsRelist, sawBookmark: true, stream: s}
}

// readInitialEvents reads up to the bookmark that ends the list, and returns its resourceVersion.
func (l *listProgress) readInitialEvents(ctx context.Context, s *responseStream) (string, error) {
	if err := l.reflector.initEventReader(s); err != nil {
		return "", err
	}
	for {
		event, err := s.events.Next()
		if l.checkPending && !l.deliveredItem && errors.Is(err, wire.ErrWrongKind) {
			return "", errKindUnconfirmed
		}
		if isParseError(err) {
			l.itemCount++
			l.skipItem(err)
			continue
		}
		if err != nil {
			return "", err
		}
		switch event.Type {
		case wire.Error:
			return "", statusError(event)
		case wire.Bookmark:
			if event.InitialEventsEnd {
				l.checkFinalBookmark(event.Object)
				return bookmarkVersion(event)
			}
		case wire.Deleted:
			l.needsRelist = l.reflector.updateQuarantine(event.Type, event.Object, l.reflector.sink.Delete(event.Object)) || l.needsRelist
		default:
			l.itemCount++
			l.deliverItem(ctx, event.Type, event.Object)
		}
	}
}

func bookmarkVersion(event wire.Event) (string, error) {
	resourceVersion := event.Object.ResourceVersion()
	if resourceVersion == "" {
		return "", errNoResourceVersion
	}
	return resourceVersion, nil
}
