package reflector

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"millrace/wire"
)

// Reflector lists and watches one resource and delivers the results to a Sink. Create it with New,
// and call Run once.
type Reflector struct {
	client   rest.Interface
	resource string
	sink     Sink
	cfg      Config
	random   *rand.Rand
	scanner  *wire.Scanner

	// sinkMu serializes the watch and the refetcher. It makes a sink call atomic with the matching
	// updates of status.ResourceVersion and quarantine. Lock it before mu.
	sinkMu sync.Mutex
	// wakeRefetcher is signaled when a key is quarantined.
	wakeRefetcher chan struct{}
	// refetchNotBefore rate-limits refetches across watches. Only the running refetcher uses it.
	refetchNotBefore time.Time

	// Run sets log and stop before it starts any goroutine.
	log  klog.Logger
	stop context.CancelFunc
	// fatalErr is the configuration error that ends Run. See stopIfMisconfigured.
	fatalErr atomic.Pointer[error]

	createdAt    time.Time
	lastProgress atomic.Int64 // uptime at the last step or read; see Stuck

	mu         sync.Mutex // guards the fields below; not held while calling hooks or the sink
	status     Status
	quarantine quarantine
}

// New returns a Reflector for a resource, such as "pods", in the client's API group and version. It
// starts no goroutines.
//
// Build the client with QPS -1 and Timeout 0: a rate limiter would delay relists, and a timeout
// would drop every watch. The reflector disables the client's retries and does its own.
func New(client rest.Interface, resource string, sink Sink, cfg Config) *Reflector {
	cfg = cfg.withDefaults()
	scanner := wire.NewScanner(cfg.Facets...)
	scanner.Only(cfg.Kind)
	return &Reflector{
		client:    client,
		resource:  resource,
		sink:      sink,
		cfg:       cfg,
		random:    rand.New(cfg.Rand),
		scanner:   scanner,
		createdAt: time.Now(),

		wakeRefetcher: make(chan struct{}, 1),
	}
}

// Run lists and watches until ctx is done, and then returns nil. It retries all server and network
// errors. It returns an error only for a misconfiguration: an invalid resource name, or a transform
// that cannot work on protobuf (wire.ErrPath, wire.ErrNoUnmarshal). The list is then not committed,
// so the cache never reports that it has synced.
func (r *Reflector) Run(ctx context.Context) error {
	if err := r.newRequest(r.cfg.Namespace, mediaTypeJSON).Error(); err != nil {
		return fmt.Errorf("reflect %s: %w", r.resource, err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	r.log, r.stop = klog.FromContext(ctx), stop
	r.chooseFormat()
	var resync sync.WaitGroup
	resync.Go(func() { r.resyncLoop(ctx) })
	defer resync.Wait()

	m := newMachine(r.cfg)
	for ctx.Err() == nil {
		r.publishState(m)
		m = r.step(ctx, m)
	}
	return r.finish(m)
}

// step lists, watches or waits, depending on the state. machine.after then picks the next state:
// a complete list leads to Watching, and afterWatch below handles the end of a watch.
func (r *Reflector) step(ctx context.Context, m machine) machine {
	switch m.state {
	case Probing:
		return m.after(r.probeSharding(ctx, m))
	case WatchListing:
		return m.after(r.watchList(ctx, m))
	case Listing:
		return m.after(r.list(ctx, m))
	case Watching:
		o := r.watch(ctx, m)
		m.stream = nil // watch has closed the stream.
		return m.after(o)
	default: // BackingOff, Suspended
		return m.after(r.backOff(ctx, m))
	}
}

// list reads the resource page by page. It passes each object to the sink on arrival, so not even
// one page is held in memory.
func (r *Reflector) list(ctx context.Context, m machine) outcome {
	l := listing{reflector: r, startTime: time.Now()}
	opts := r.firstPageOptions(m)
	for pages := 1; ; pages++ {
		meta, err := l.readPage(ctx, r.requestFor(m), opts)
		if err == nil && meta.ResourceVersion == "" {
			err = errNoResourceVersion
		}
		if err != nil {
			l.abort()
			return r.finishOutcome(ctx, outcome{pages: pages - 1}, "list", err)
		}
		if meta.Continue == "" {
			l.commit(meta.ResourceVersion, List{Cause: m.relistCause, Pages: pages})
			return outcome{reason: endComplete, endedAt: time.Now(), rv: meta.ResourceVersion, needsRelist: l.needsRelist}
		}
		opts = r.nextPageOptions(m, meta.Continue)
	}
}

// watch delivers the changes after m.rv until the stream ends. It continues the stream of a
// streaming list if there is one, and otherwise opens a new watch.
func (r *Reflector) watch(ctx context.Context, m machine) outcome {
	o := outcome{rv: m.rv}
	s := m.stream
	if s == nil {
		var err error
		if s, err = r.open(ctx, r.requestFor(m), r.watchOptions(m, m.rv)); err != nil {
			return r.finishOutcome(ctx, o, "watch", err)
		}
	}
	defer s.close()
	r.clearError()
	o.accepted = true
	relist := newRelistTimer(m, s)
	defer relist.stop()
	err := r.consume(ctx, m, s, &o, relist)
	o.needsRelist = o.needsRelist || r.quarantineNeedsRelist()
	o.healthy = time.Since(s.openedAt) >= r.cfg.HealthyAfter
	return r.streamOutcome(ctx, s, o, "watch", err, errShortWatch)
}

// consume reads a watch stream while the refetcher retries quarantined objects.
func (r *Reflector) consume(ctx context.Context, m machine, s *stream, o *outcome, relist *relistTimer) error {
	refetcher := r.startRefetcher(ctx, m)
	defer refetcher.stop()
	if err := r.initEventReader(s); err != nil {
		return err
	}
	return r.readEvents(s.events, o, relist)
}

// readEvents delivers events to the sink, and returns the error that ends the stream. It skips
// events that cannot be parsed.
func (r *Reflector) readEvents(events *wire.EventReader, o *outcome, relist *relistTimer) error {
	for {
		event, err := events.Next()
		switch {
		case isParseError(err):
			if r.skipEvent(parseRefusal(err), o) {
				relist.start()
			}
		case err != nil:
			return err
		case event.Type == wire.Error:
			o.sawEvent = true
			return statusError(event)
		case isOlder(event.Object.ResourceVersion(), o.rv):
			o.sawEvent = true
			return errRewound
		default:
			r.handleEvent(event, o)
			r.cfg.Trace.onEvent(event.Type)
		}
	}
}

// handleEvent delivers one event and advances the resourceVersion.
func (r *Reflector) handleEvent(event wire.Event, o *outcome) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	o.sawEvent = true
	r.deliver(event, o)
	if resourceVersion := event.Object.ResourceVersion(); resourceVersion != "" {
		o.rv = resourceVersion
	}
	r.recordEvent(o.rv)
}

// deliver calls the sink method for the event's type. A rejected object does not end the watch.
func (r *Reflector) deliver(event wire.Event, o *outcome) {
	var err error
	switch event.Type {
	case wire.Added:
		err = r.sink.Add(event.Object)
	case wire.Modified:
		err = r.sink.Update(event.Object)
	case wire.Deleted:
		err = r.sink.Delete(event.Object)
	case wire.Bookmark:
		o.sawBookmark = true
		r.sink.Bookmark(event.Object.ResourceVersion())
		return
	case wire.Error: // Unreachable: an ERROR event ends the watch.
	}
	o.needsRelist = r.updateQuarantine(event.Type, event.Object, err) || o.needsRelist
	o.progressed = o.progressed || event.Object.ResourceVersion() != o.rv
}

// afterWatch decides whether to resume the watch, back off or relist.
func (m machine) afterWatch(o outcome) machine {
	m = m.recordWatch(o)
	switch o.reason {
	case endStopped:
		return m
	case endClosed, endUnreachable:
		return m.afterDisconnect(o)
	case endIdleTimeout:
		return m.afterSilence(o)
	case endExpired:
		return m.afterExpiry(o)
	case endVersionTooLarge, endRewound:
		return m.relist(CauseRewound, "", o)
	case endNotFound:
		m.relistCause, m.minListRV = CauseMissing, ""
		return m.suspend(o)
	case endRejected:
		return m.relist(CauseRejected, m.rv, o)
	case endMalformed, endUnavailable:
		return m.afterWatchError(o)
	default:
		return m.backOff(Watching, o)
	}
}

// afterExpiry handles 410 Gone: the server has compacted the history that the watch needs, so the
// reflector must relist. If the last list's version expired before a watch could even start, that
// list was too slow, and the next list reads the latest state without paging.
func (m machine) afterExpiry(o outcome) machine {
	minRV := m.rv
	if m.justListed && !o.accepted {
		m.unpaged, minRV = true, ""
	}
	return m.relist(CauseExpired, minRV, o)
}

// relist schedules a list. It backs off first unless a watch has been healthy since the last list,
// so that lists cannot form a hot loop. It also backs off if the server has been failing, unless
// the server itself requires a relist, as it does after a long outage.
func (m machine) relist(cause RelistCause, minRV string, o outcome) machine {
	m.relistCause, m.minListRV, m.failedWatches, m.silentWatches = cause, minRV, 0, 0
	serverRequiresRelist := o.reason == endExpired || o.reason == endVersionTooLarge || o.reason == endRewound
	if !m.justListed && (m.failures == 0 || serverRequiresRelist) {
		m.err = o.err
		return m.withState(m.listState(o.endedAt))
	}
	return m.backOff(m.listState(o.endedAt), o)
}
