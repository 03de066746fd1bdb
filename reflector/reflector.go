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

	// log and cancelRun are set by Run before it starts any goroutine.
	log       klog.Logger
	cancelRun context.CancelFunc
	// fatalErr is the configuration error that ends Run. See stopWithError.
	fatalErr atomic.Pointer[error]

	createdAt    time.Time
	lastProgress atomic.Int64 // r.uptime() at the last loop iteration or network read; see Stuck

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
// errors. It returns an error only for a misconfiguration: an invalid resource name, a Kind or a
// facet's type that is not the resource's (wire.ErrWrongKind), or a transform that cannot work on
// protobuf (wire.ErrPath, wire.ErrNoUnmarshal). The list is then not committed, so the cache never
// reports that it has synced.
func (r *Reflector) Run(ctx context.Context) error {
	if err := r.newRequest(r.cfg.Namespace, mediaTypeJSON).Error(); err != nil {
		return fmt.Errorf("reflector for %s: %w", r.resource, err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	r.log, r.cancelRun = klog.FromContext(ctx), stop
	r.chooseFormat()
	var resync sync.WaitGroup
	resync.Go(func() { r.resyncLoop(ctx) })
	defer resync.Wait()

	m := newLoopState(r.cfg)
	for ctx.Err() == nil {
		r.publishState(m)
		m = r.runStep(ctx, m)
	}
	return r.finishRun(m)
}

// runStep runs one iteration of Run's loop: it lists, watches or waits, and returns the next state.
// A complete list leads to Watching, and afterWatch below handles the end of a watch.
func (r *Reflector) runStep(ctx context.Context, m loopState) loopState {
	switch m.state {
	case Probing:
		return m.nextState(r.checkShardSupport(ctx, m))
	case WatchListing:
		return m.nextState(r.watchList(ctx, m))
	case Listing:
		return m.nextState(r.list(ctx, m))
	case Watching:
		result := r.watch(ctx, m)
		m.stream = nil // r.watch has already closed the stream.
		return m.nextState(result)
	default: // BackingOff, Suspended
		return m.nextState(r.backOff(ctx, m))
	}
}

// list reads the resource page by page. It passes each object to the sink on arrival, so not even
// one page is held in memory.
func (r *Reflector) list(ctx context.Context, m loopState) requestResult {
	l := listProgress{reflector: r, startTime: time.Now(), checkPending: m.rv == ""}
	opts := r.firstPageOptions(m)
	for pages := 1; ; pages++ {
		meta, err := l.readPage(ctx, r.newListOrWatchRequest(m), opts)
		if err == nil && meta.ResourceVersion == "" && (m.rv != "" || !l.isList) { // a resource that cannot be watched never has one
			err = errNoResourceVersion
		}
		if err != nil {
			l.abort()
			return r.withRequestError(ctx, requestResult{pagesRead: pages - 1, deliveredItem: l.deliveredItem}, "list", err)
		}
		if meta.Continue == "" {
			l.commit(meta.ResourceVersion, List{Cause: m.relistCause, Pages: pages})
			return requestResult{reason: endComplete, endedAt: time.Now(), rv: meta.ResourceVersion, needsRelist: l.needsRelist}
		}
		opts = r.nextPageOptions(m, meta.Continue)
	}
}

// watch delivers the changes after m.rv until the stream ends. It continues the stream of a
// streaming list if there is one, and otherwise opens a new watch.
func (r *Reflector) watch(ctx context.Context, m loopState) requestResult {
	result := requestResult{rv: m.rv}
	s := m.stream
	if s == nil {
		var err error
		if s, err = r.openStream(ctx, r.newListOrWatchRequest(m), r.watchOptions(m, m.rv)); err != nil {
			return r.withRequestError(ctx, result, "watch", err)
		}
	}
	defer s.close()
	r.clearError()
	result.gotHTTPSuccess = true
	relist := newRelistTimer(m, s)
	defer relist.stop()
	err := r.consumeWatch(ctx, m, s, &result, relist)
	result.needsRelist = result.needsRelist || r.quarantineNeedsRelist()
	result.watchWasHealthy = time.Since(s.openedAt) >= r.cfg.HealthyAfter
	return r.withStreamError(ctx, s, result, "watch", err, errWatchClosedEarly)
}

// consumeWatch reads a watch stream while the refetcher retries quarantined objects.
func (r *Reflector) consumeWatch(ctx context.Context, m loopState, s *responseStream, result *requestResult, relist *relistTimer) error {
	refetcher := r.startRefetcher(ctx, m)
	defer refetcher.stop()
	if err := r.initEventReader(s); err != nil {
		return err
	}
	return r.readEvents(s.events, result, relist)
}

// readEvents delivers events to the sink, and returns the error that ends the stream. It skips
// events that cannot be parsed.
func (r *Reflector) readEvents(events *wire.EventReader, result *requestResult, relist *relistTimer) error {
	for {
		event, err := events.Next()
		switch {
		case isParseError(err):
			if r.skipEvent(refusalFromParseError(err), result) {
				relist.start()
			}
		case err != nil:
			return err
		case event.Type == wire.Error:
			result.sawEvent = true
			return statusError(event)
		case isOlderVersion(event.Object.ResourceVersion(), result.rv):
			result.sawEvent = true
			return errVersionWentBackward
		default:
			r.handleEvent(event, result)
			r.cfg.Trace.onEvent(event.Type)
		}
	}
}

// handleEvent delivers one event and advances the resourceVersion.
func (r *Reflector) handleEvent(event wire.Event, result *requestResult) {
	r.sinkMu.Lock()
	defer r.sinkMu.Unlock()
	result.sawEvent = true
	r.deliverToSink(event, result)
	if resourceVersion := event.Object.ResourceVersion(); resourceVersion != "" {
		result.rv = resourceVersion
	}
	r.recordEvent(result.rv)
}

// deliverToSink calls the sink method for the event's type. A rejected object does not end the watch.
func (r *Reflector) deliverToSink(event wire.Event, result *requestResult) {
	var err error
	switch event.Type {
	case wire.Added:
		err = r.sink.Add(event.Object)
	case wire.Modified:
		err = r.sink.Update(event.Object)
	case wire.Deleted:
		err = r.sink.Delete(event.Object)
	case wire.Bookmark:
		result.sawBookmark = true
		r.sink.Bookmark(event.Object.ResourceVersion())
		return
	case wire.Error: // Unreachable: an ERROR event ends the watch.
	}
	result.needsRelist = r.updateQuarantine(event.Type, event.Object, err) || result.needsRelist
	result.versionAdvanced = result.versionAdvanced || event.Object.ResourceVersion() != result.rv
}

// afterWatch decides whether to resume the watch, back off or relist.
func (m loopState) afterWatch(o requestResult) loopState {
	m = m.withWatchProgress(o)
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
// reflector must relist. If the previous list took so long that its resourceVersion expired before
// a watch could start, the relist reads the latest state in one request, without paging.
func (m loopState) afterExpiry(result requestResult) loopState {
	minRV := m.rv
	if m.noHealthyWatchSinceList && !result.gotHTTPSuccess {
		m.disablePaging, minRV = true, ""
	}
	return m.relist(CauseExpired, minRV, result)
}

// relist schedules a list. To avoid a hot loop, it backs off first if no watch has been healthy
// since the last list. It also backs off after recent failures, unless the server reported that the
// watch's resourceVersion is no longer valid, which is normal after a long outage.
func (m loopState) relist(cause RelistCause, minRV string, result requestResult) loopState {
	m.relistCause, m.minListRV, m.failedWatches, m.silentWatches = cause, minRV, 0, 0
	serverRequiresRelist := result.reason == endExpired || result.reason == endVersionTooLarge || result.reason == endRewound
	if !m.noHealthyWatchSinceList && (m.consecutiveFailures == 0 || serverRequiresRelist) {
		m.err = result.err
		return m.withState(m.nextListState(result.endedAt))
	}
	return m.backOff(m.nextListState(result.endedAt), result)
}
