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
	// watchListDeadline limits the total time that a streaming list waits between events. Without
	// it, a server that keeps sending events but never the end-of-list bookmark would block the
	// sync forever. After the deadline the reflector uses a paged list, which has no deadline.
	//
	// The time to receive and deliver an event does not count. A paged list would be just as slow,
	// and would lack the last state of each object that was deleted in the meantime.
	watchListDeadline = 2 * time.Minute
)

// A countdown is a timer that can be paused. It is not safe for concurrent use.
type countdown struct {
	timer     *time.Timer
	left      time.Duration // the time that remained at resumedAt
	resumedAt time.Time
	paused    bool
}

func startCountdown(d time.Duration, expire func()) *countdown {
	return &countdown{timer: time.AfterFunc(d, expire), left: d, resumedAt: time.Now()}
}

func (c *countdown) pause() {
	if c.timer.Stop() {
		c.left, c.paused = c.left-time.Since(c.resumedAt), true
	}
}

func (c *countdown) resume() {
	if c.paused {
		c.resumedAt, c.paused = time.Now(), false
		c.timer.Reset(c.left)
	}
}

// watchList performs a streaming list (KEP-3157): one watch request returns the existing objects, a
// bookmark, and then all later changes. It returns at the bookmark and leaves the stream open.
func (r *Reflector) watchList(ctx context.Context, m loopState) requestResult {
	l := listProgress{reflector: r, startTime: time.Now(), checkPending: m.rv == ""}
	s, err := r.openStream(ctx, r.newListOrWatchRequest(m), r.watchListOptions(m))
	if err != nil {
		return r.classifyRequestError(ctx, requestResult{}, "watch-list", err)
	}
	s.idleTimeout = watchListIdleTimeout
	l.begin()
	resourceVersion, err := l.readInitialEvents(ctx, s)
	if err != nil {
		l.abort()
		s.close()
		return r.classifyStreamError(ctx, s, requestResult{gotHTTPSuccess: true, deliveredItem: l.deliveredItem}, "watch-list", err, errWatchListClosed)
	}
	s.idleTimeout = r.cfg.SilenceTimeout
	l.commit(resourceVersion, List{Cause: m.nextList.cause, Streamed: true, Pages: 1})
	return requestResult{reason: endComplete, endedAt: time.Now(), rv: resourceVersion, needsRelist: l.needsRelist, sawBookmark: true, stream: s}
}

// readInitialEvents reads up to the bookmark that ends the list, and returns its resourceVersion.
func (l *listProgress) readInitialEvents(ctx context.Context, s *responseStream) (string, error) {
	cancel := s.cancel // the timer must not capture s: the runtime may retain a stopped timer, and s would keep the whole cache in memory
	deadline := startCountdown(watchListDeadline, func() { cancel(errWatchListDeadline) })
	defer deadline.pause()
	if err := l.reflector.initEventReader(s); err != nil {
		return "", err
	}
	s.onData = deadline.pause
	defer func() { s.onData = nil }()
	for {
		deadline.resume()
		event, err := s.events.Next()
		deadline.pause()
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
