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

// A reflector lists once, and then watches from the resourceVersion of that list. When the server closes the watch, the
// reflector starts a new one from the last event's version. If the server no longer has that part of its history, it
// responds with 410 Gone, and the reflector lists again. That second list is called a relist.
//
// Run is that loop. runStep makes one request, and nextState decides what follows. afterExpiry handles the 410.

// Reflector lists and watches one resource and delivers the results to a Sink. Create it with New,
// and call Run once.
type Reflector struct {
	client   rest.Interface
	resource string
	sink     Sink // the next stage: the FIFO, which has the methods of the same names
	cfg      Config
	random   *rand.Rand
	scanner  *wire.Scanner

	// The fields below serve the retries of unreadable objects, and diagnostics. A first reading can skip them.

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

// loopState is what Run's loop carries from one request to the next. It is passed by value.
// Its methods compute the next loopState, without I/O or a clock.
type loopState struct {
	// state is what the next step does: list, watch or back off.
	state State
	// rv is the last resourceVersion that the sink received, and the next watch starts from it. It is empty before the first list.
	rv string
	// nextList describes the next list.
	nextList listRequest
	// justListed is true from the end of a list until a watch has stayed open for Config.HealthyAfter, by default 5 s.
	justListed bool
	// err is the current error, if any.
	err error
	// stream is the open response of a completed streaming list. The following watch reads from it and closes it.
	stream *responseStream

	// A first reading can skip these groups. They deal with failures and with differences between servers (state.go).
	backoff backoffState
	server  serverSupport
	health  watchHealth
	skipped skippedObjects
}

// listRequest holds the reason for a list, and its options.
type listRequest struct {
	cause RelistCause
	// notOlderThan is the oldest resourceVersion that the list may return (resourceVersionMatch=NotOlderThan).
	// If it is empty, the list is a consistent read of the latest state.
	notOlderThan string
	// disablePaging makes the list a single request, because a paged list was too slow.
	disablePaging bool
}

// runStep runs one iteration of Run's loop: it lists, watches or waits, and returns the next state.
func (r *Reflector) runStep(ctx context.Context, m loopState) loopState {
	var result requestResult
	switch m.state {
	case Listing:
		result = r.list(ctx, m)
	case WatchListing: // a streaming list: it makes the same sink calls as r.list, but reads the objects from the start of a watch
		result = r.watchList(ctx, m)
	case Watching:
		result = r.watch(ctx, m)
		m.stream = nil // r.watch has already closed the stream.
	case Probing: // only with sharding, before the first list
		result = r.checkShardSupport(ctx, m)
	default: // BackingOff, Suspended: by default, the delay starts at 0.8 s, and doubles with each failure up to 30 s
		result = r.sleepForBackoff(ctx, m)
	}
	return m.nextState(result)
}

// nextState is the state machine's transition function. It returns the state that follows result.
// A complete list of either kind leads to afterListCommit, and a failed one is retried.
func (m loopState) nextState(result requestResult) loopState {
	m = m.withConnectionHealth(result)
	if result.reason == endNotAcceptable {
		return m.afterNotAcceptable(result)
	}
	switch m.state {
	case Listing:
		return m.afterList(result).withListProgress(result)
	case WatchListing:
		return m.afterWatchList(result).withListProgress(result)
	case Watching:
		return m.afterWatch(result)
	case Probing:
		return m.afterShardSupportCheck(result)
	default: // BackingOff, Suspended
		return m.afterBackoff(result)
	}
}

// list reads the resource page by page. It passes each object to the sink on arrival, so not even
// one page is held in memory.
func (r *Reflector) list(ctx context.Context, m loopState) requestResult {
	l := listProgress{reflector: r, startTime: time.Now(), checkPending: m.rv == ""}
	opts := r.firstPageOptions(m)
	for pages := 1; ; pages++ {
		meta, err := l.readPage(ctx, r.newListOrWatchRequest(m), opts)             // calls sink.Begin once, and sink.Item for each object
		if err == nil && meta.ResourceVersion == "" && (m.rv != "" || !l.isList) { // a resource that cannot be watched never has one
			err = errNoResourceVersion
		}
		if err != nil {
			l.abort() // calls sink.Abort
			return r.classifyRequestError(ctx, requestResult{pagesRead: pages - 1, deliveredItem: l.deliveredItem}, "list", err)
		}
		if meta.Continue == "" {
			l.commit(meta.ResourceVersion, List{Cause: m.nextList.cause, Pages: pages}) // calls sink.Commit
			return requestResult{reason: endComplete, endedAt: time.Now(), rv: meta.ResourceVersion, needsRelist: l.needsRelist}
		}
		opts = r.nextPageOptions(m, meta.Continue)
	}
}

// afterListCommit starts watching from the list's resourceVersion. It does not reset the backoff.
// Otherwise a server whose lists succeed but whose watches fail would cause a hot loop.
func (m loopState) afterListCommit(result requestResult) loopState {
	m.rv = result.rv
	m.nextList = listRequest{}
	m.justListed = true
	m.err = nil
	m.stream = result.stream

	m.skipped.needsRelist = result.needsRelist
	m.health.failedWatches = 0
	m.health.sawBookmark = m.health.sawBookmark || result.sawBookmark
	return m.withState(Watching)
}

// watch delivers the changes after m.rv until the stream ends. It continues the stream of a
// streaming list if there is one, and otherwise opens a new watch.
//
// A 410 arrives either as the status of the response, or as an ERROR event in the stream. Both are classified as endExpired.
func (r *Reflector) watch(ctx context.Context, m loopState) requestResult {
	result := requestResult{rv: m.rv}
	s := m.stream
	if s == nil {
		var err error
		if s, err = r.openStream(ctx, r.newListOrWatchRequest(m), r.watchOptions(m, m.rv)); err != nil {
			return r.classifyRequestError(ctx, result, "watch", err)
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
	return r.classifyStreamError(ctx, s, result, "watch", err, errWatchClosedEarly)
}

// consumeWatch reads a watch stream. If an object cannot be parsed or the sink rejects it, its key is set aside (quarantined),
// and the refetcher reads that object again in the background. If even its key is unknown, a timer ends the watch, to list again.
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
			return statusError(event) // such as 410 Gone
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
	m = m.withWatchProgress(o) // advances m.rv, and clears m.justListed if the watch was healthy
	switch o.reason {
	case endStopped:
		return m
	case endClosed, endUnreachable: // the usual case: resume from m.rv
		return m.afterDisconnect(o)
	case endIdleTimeout:
		return m.afterSilence(o)
	case endExpired: // 410 Gone
		return m.afterExpiry(o)
	case endVersionTooLarge, endRewound:
		return m.relist(CauseRewound, "", o)
	case endNotFound:
		m.nextList.cause, m.nextList.notOlderThan = CauseMissing, ""
		return m.suspend(o)
	case endRejected:
		return m.relist(CauseRejected, m.rv, o)
	case endMalformed, endUnavailable:
		return m.afterWatchError(o)
	default:
		return m.backOffThen(Watching, o)
	}
}

// afterExpiry handles 410 Gone: the server has compacted the history that the watch needs, so the reflector must relist. The cache
// keeps its objects meanwhile. The list must not be older than the last event, or the cache would go back in time.
func (m loopState) afterExpiry(result requestResult) loopState {
	if m.listWasTooSlow(result) {
		return m.relistLatestWithoutPaging(result)
	}
	return m.relist(CauseExpired, m.rv, result)
}

// relist schedules a list that returns nothing older than the resourceVersion notOlderThan. The list starts at once, unless that could cause a hot loop.
func (m loopState) relist(cause RelistCause, notOlderThan string, result requestResult) loopState {
	m.nextList.cause = cause
	m.nextList.notOlderThan = notOlderThan
	m.health.failedWatches, m.health.silentWatches = 0, 0
	listState := m.nextListState(result.endedAt)
	if m.relistCouldHotLoop(result) {
		return m.backOffThen(listState, result)
	}
	m.err = result.err
	return m.withState(listState)
}

// nextListState returns the state in which the next list starts. That is a streaming list, unless those are disabled or one has failed recently.
func (m loopState) nextListState(now time.Time) State {
	switch {
	case m.server.needsShardSupportCheck:
		return Probing
	case m.server.pagedListOnly, now.Before(m.server.pagedListUntil):
		return Listing
	}
	return WatchListing
}

// relistCouldHotLoop reports whether a relist must back off first. It must if the reflector has only just listed. It also must after
// recent failures, unless the server reported that the watch's resourceVersion is no longer valid, which is normal after a long outage.
func (m loopState) relistCouldHotLoop(result requestResult) bool {
	serverRequiresRelist := result.reason == endExpired || result.reason == endVersionTooLarge || result.reason == endRewound
	return m.justListed || m.backoff.failures > 0 && !serverRequiresRelist
}

// listWasTooSlow reports whether the last list took so long that its resourceVersion expired before a watch could start.
func (m loopState) listWasTooSlow(result requestResult) bool {
	return m.justListed && !result.gotHTTPSuccess
}

// relistLatestWithoutPaging schedules a list that reads the latest state in one request, so that its resourceVersion is still valid afterwards.
func (m loopState) relistLatestWithoutPaging(result requestResult) loopState {
	m.nextList.disablePaging = true
	return m.relist(CauseExpired, "", result)
}
