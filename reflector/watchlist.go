package reflector

import (
	"context"
	"time"

	"millrace/wire"
)

const (
	// watchListIdleTimeout is how long a streaming list may receive no data. It can be short,
	// because the API server streams from memory after a freshness check of at most 3 s. It is
	// needed because a proxy or aggregated API may never send the final bookmark.
	watchListIdleTimeout = 10 * time.Second
	// watchListDeadline limits the duration of a streaming list, excluding backpressure. It detects
	// a missing final bookmark when other events keep arriving. A list that takes longer falls back
	// to paging, which has no deadline.
	watchListDeadline = 2 * time.Minute
)

// watchList performs a streaming list (KEP-3157): one watch request returns the existing objects, a
// bookmark, and then all later changes. It returns at the bookmark and leaves the stream open.
func (r *Reflector) watchList(ctx context.Context, m loopState) stepResult {
	l := listProgress{reflector: r, startTime: time.Now()}
	s, err := r.openStream(ctx, r.nextRequest(m), r.watchListOptions(m))
	if err != nil {
		return r.finishResult(ctx, stepResult{}, "watch-list", err)
	}
	l.deadline = s.openedAt.Add(watchListDeadline)
	l.deadlineTimer = time.AfterFunc(watchListDeadline, func() { s.cancel(errWatchListDeadline) })
	defer l.deadlineTimer.Stop()
	s.idleTimeout = watchListIdleTimeout
	l.begin()
	resourceVersion, err := l.readInitialEvents(ctx, s)
	if err != nil {
		l.abort()
		s.close()
		return r.finishStreamResult(ctx, s, stepResult{gotHTTPSuccess: true}, "watch-list", err, errWatchListClosed)
	}
	s.idleTimeout = r.cfg.SilenceTimeout
	l.format = s.detectedFormat
	l.commit(resourceVersion, List{Cause: m.relistCause, Streamed: true, Pages: 1})
	return stepResult{reason: endComplete, endedAt: time.Now(), rv: resourceVersion, needsRelist: l.needsRelist, sawBookmark: true, stream: s}
}

// readInitialEvents reads up to the bookmark that ends the list, and returns its resourceVersion.
func (l *listProgress) readInitialEvents(ctx context.Context, s *responseStream) (string, error) {
	if err := l.reflector.initEventReader(s); err != nil {
		return "", err
	}
	for {
		event, err := s.events.Next()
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
