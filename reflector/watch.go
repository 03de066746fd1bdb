package reflector

import (
	"context"
	"time"

	"millrace/wire"
)

const (
	// initialSilence is how long a watch-list that was accepted may pause
	// before its end. The server sends it from memory, and knows within three
	// seconds whether its memory is fresh enough. An aggregated API or a proxy
	// that drops the bookmark pauses for ever (issue 135895 of kubernetes).
	initialSilence = 10 * time.Second
	// initialDeadline is how long it may take altogether once it was accepted, without the
	// time that the sink has no room: where changes keep coming, a missing bookmark makes no silence. Whoever
	// has more than can be sent in this time gets pages, which have no deadline.
	initialDeadline = 2 * time.Minute
)

// watchList asks for the present objects and all later changes in one stream
// (KEP-3157), and leaves the stream open where the objects end.
func (r *Reflector) watchList(ctx context.Context, p position) outcome {
	l := listing{r: r, began: time.Now()}
	s, err := r.open(ctx, r.requestFrom(p), r.watchListOptions(p))
	if err != nil {
		return r.outcomeOf(ctx, outcome{}, "watch-list", err)
	}
	l.until = s.opened.Add(initialDeadline)
	l.deadline = time.AfterFunc(initialDeadline, func() { s.cancel(errNoEnd) })
	defer l.deadline.Stop()
	s.patience = initialSilence
	l.begin()
	resourceVersion, err := l.initialEvents(ctx, s)
	if err != nil {
		l.abort()
		s.close()
		return r.streamEnded(ctx, s, outcome{opened: true}, "watch-list", err, errEarly)
	}
	s.patience = r.cfg.SilenceTimeout
	l.format = s.detected
	l.commit(resourceVersion, List{Cause: p.cause, Streamed: true, Pages: 1})
	return outcome{end: complete, now: time.Now(), rv: resourceVersion, gap: l.gap, bookmarked: true, stream: s}
}

// initialEvents reads up to the bookmark that ends the list, and returns its
// resourceVersion.
func (l *listing) initialEvents(ctx context.Context, s *stream) (string, error) {
	if err := l.r.beginEvents(s); err != nil {
		return "", err
	}
	for {
		event, err := s.events.Next()
		if isUnreadable(err) {
			l.items++
			l.unreadable(err)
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
				return endOfList(event)
			}
		case wire.Deleted:
			l.gap = l.r.updateQuarantine(event.Type, event.Object, l.r.sink.Delete(event.Object)) || l.gap
		default:
			l.items++
			l.give(ctx, event.Type, event.Object)
		}
	}
}

func endOfList(event wire.Event) (string, error) {
	resourceVersion := event.Object.ResourceVersion()
	if resourceVersion == "" {
		return "", errNoRV
	}
	return resourceVersion, nil
}
