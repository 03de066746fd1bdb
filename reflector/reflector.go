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

// Reflector keeps one Sink told about one resource. Make it with New, and call
// Run once.
type Reflector struct {
	client   rest.Interface
	resource string
	sink     Sink
	cfg      Config
	random   *rand.Rand
	scanner  *wire.Scanner

	// turn is held by whoever tells the sink something while a watch is on. What
	// the sink was told, status.ResourceVersion and quarantine belong together,
	// and change within one turn. It is taken before mu.
	turn sync.Mutex
	// confinement wakes the goroutine that asks for what is in quarantine.
	confinement chan struct{}
	// soonest is when that goroutine may make its next request. Each watch has one
	// of its own, after that of the watch before has ended.
	soonest time.Time

	// Set by Run before it starts a goroutine.
	log  klog.Logger
	stop context.CancelFunc
	// misconfigured is the error that ends Run: see stopIfMisconfigured.
	misconfigured atomic.Pointer[error]

	made     time.Time
	lastMove atomic.Int64 // the age at which the loop has last taken a step, or read something

	mu         sync.Mutex // guards what follows; not held while hooks or the sink are called
	status     Status
	quarantine quarantine
}

// New makes a Reflector for a resource ("pods", "taskruns") of the group and
// version that client speaks. It starts nothing.
//
// The client's own patience must be off: rest.Config with QPS -1 (its rate
// limiter would delay a relist behind other requests) and Timeout 0 (it would
// cut every watch). Its retries are turned off here, request by request: the
// states decide.
func New(client rest.Interface, resource string, sink Sink, cfg Config) *Reflector {
	cfg = cfg.withDefaults()
	scanner := wire.NewScanner(cfg.Facets...)
	scanner.Only(cfg.Kind)
	return &Reflector{
		client:   client,
		resource: resource,
		sink:     sink,
		cfg:      cfg,
		random:   rand.New(cfg.Rand),
		scanner:  scanner,
		made:     time.Now(),

		confinement: make(chan struct{}, 1),
	}
}

// Run lists and watches until ctx ends, which it answers at once whatever it
// is doing, and then returns nil. It returns an error only when no request can
// be made at all, as with a resource name that has a slash in it, or when the sink's
// transform cannot work in protobuf (wire.ErrPath, wire.ErrNoUnmarshal). The list is
// then not committed, so the cache does not report that it has synced. Server and
// network errors are always retried.
func (r *Reflector) Run(ctx context.Context) error {
	if err := r.request(r.cfg.Namespace, typeJSON).Error(); err != nil {
		return fmt.Errorf("reflect %s: %w", r.resource, err)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	r.log, r.stop = klog.FromContext(ctx), stop
	r.chooseFormat()
	var resync sync.WaitGroup
	resync.Go(func() { r.resyncs(ctx) })
	defer resync.Wait()

	p := start(r.cfg)
	for ctx.Err() == nil {
		r.enter(p)
		p = r.step(ctx, p)
	}
	return r.finish(p)
}

// step does the one exchange that a position calls for.
func (r *Reflector) step(ctx context.Context, p position) position {
	switch p.state {
	case Probing:
		return p.after(r.probe(ctx, p))
	case WatchListing:
		return p.after(r.watchList(ctx, p))
	case Listing:
		return p.after(r.list(ctx, p))
	case Watching:
		o := r.watch(ctx, p)
		p.stream = nil
		return p.after(o)
	default: // BackingOff, Suspended
		return p.after(r.wait(ctx, p))
	}
}

// list reads the resource page by page and gives each object to the sink as it
// arrives: neither the list nor a page is ever held.
func (r *Reflector) list(ctx context.Context, p position) outcome {
	l := listing{r: r, began: time.Now()}
	opts := r.listOptions(p)
	for pages := 1; ; pages++ {
		meta, err := l.page(ctx, r.requestFrom(p), opts)
		if err == nil && meta.ResourceVersion == "" {
			err = errNoRV
		}
		if err != nil {
			l.abort()
			return r.outcomeOf(ctx, outcome{pages: pages - 1}, "list", err)
		}
		if meta.Continue == "" {
			l.commit(meta.ResourceVersion, List{Cause: p.cause, Pages: pages})
			return outcome{end: complete, now: time.Now(), rv: meta.ResourceVersion, gap: l.gap}
		}
		opts = r.nextPageOptions(p, meta.Continue)
	}
}

// watch follows the changes after p.rv, on the stream that a watch-list left or
// on one of its own.
func (r *Reflector) watch(ctx context.Context, p position) outcome {
	o := outcome{rv: p.rv}
	s := p.stream
	if s == nil {
		var err error
		if s, err = r.open(ctx, r.requestFrom(p), r.watchOptions(p, p.rv)); err != nil {
			return r.outcomeOf(ctx, o, "watch", err)
		}
	}
	defer s.close()
	r.opened()
	o.opened = true
	mend := newRelistTimer(p, s)
	defer mend.stop()
	err := r.attend(ctx, p, s, &o, mend)
	o.gap = o.gap || r.lacks()
	o.healthy = time.Since(s.opened) >= r.cfg.HealthyAfter
	return r.streamEnded(ctx, s, o, "watch", err, errHasty)
}

// attend follows a stream, and asks meanwhile for what is in quarantine.
func (r *Reflector) attend(ctx context.Context, p position, s *stream, o *outcome, mend *mending) error {
	refetcher := r.startRefetcher(ctx, p)
	defer refetcher.stop()
	if err := r.beginEvents(s); err != nil {
		return err
	}
	return r.follow(s.events, o, mend)
}

// follow gives events to the sink until the stream ends, and says how it did.
func (r *Reflector) follow(events *wire.EventReader, o *outcome, mend *mending) error {
	for {
		event, err := events.Next()
		switch {
		case isUnreadable(err):
			if r.passOver(unreadable(err), o) {
				mend.begin()
			}
		case err != nil:
			return err
		case event.Type == wire.Error:
			o.heard = true
			return statusError(event)
		case behind(event.Object.ResourceVersion(), o.rv):
			o.heard = true
			return errBehind
		default:
			r.pass(event, o)
			r.cfg.Trace.event(event.Type)
		}
	}
}

// pass gives one event to the sink.
func (r *Reflector) pass(event wire.Event, o *outcome) {
	r.turn.Lock()
	defer r.turn.Unlock()
	o.heard = true
	r.take(event, o)
	if resourceVersion := event.Object.ResourceVersion(); resourceVersion != "" {
		o.rv = resourceVersion
	}
	r.reached(o.rv)
}

func (r *Reflector) take(event wire.Event, o *outcome) {
	var err error
	switch event.Type {
	case wire.Added:
		err = r.sink.Add(event.Object)
	case wire.Modified:
		err = r.sink.Update(event.Object)
	case wire.Deleted:
		err = r.sink.Delete(event.Object)
	case wire.Bookmark:
		o.bookmarked = true
		r.sink.Bookmark(event.Object.ResourceVersion())
		return
	case wire.Error: // Unreachable: an ERROR event ends the watch.
	}
	o.gap = r.updateQuarantine(event.Type, event.Object, err) || o.gap
	o.progress = o.progress || event.Object.ResourceVersion() != o.rv
}

// afterWatch takes in how a watch ended.
func (p position) afterWatch(o outcome) position {
	p = p.recordWatch(o)
	switch o.end {
	case stopped:
		return p
	case closed, unreachable:
		return p.afterCut(o)
	case silent:
		return p.afterSilence(o)
	case expired:
		return p.afterExpiry(o)
	case tooLarge, rewound:
		return p.relist(CauseRewound, "", o)
	case missing:
		p.cause, p.floor = CauseMissing, ""
		return p.suspend(o)
	case rejected:
		return p.relist(CauseRejected, p.rv, o)
	case malformed, unavailable:
		return p.afterFault(o)
	default:
		return p.backOff(Watching, o)
	}
}

// afterExpiry lists again. If the list's own resourceVersion was forgotten
// before a watch could begin there, the list was too slow for the server's
// memory: the next one asks for the newest state in one piece (issue 102718 of
// kubernetes).
func (p position) afterExpiry(o outcome) position {
	floor := p.rv
	if p.fresh && !o.opened {
		p.whole, floor = true, ""
	}
	return p.relist(CauseExpired, floor, o)
}

// relist lists again; at once, if a watch has been well since the last list, so
// that no two lists follow each other without a pause. One event is no proof of
// health here: a server that gives one and then fails would be listed as fast as
// it can answer. And a server in trouble is left in peace first, unless it has
// said itself that only a list will do: after a long outage it has forgotten
// where everybody was, and another pause would help nobody.
func (p position) relist(cause RelistCause, floor string, o outcome) position {
	p.cause, p.floor, p.stuck, p.mute = cause, floor, 0, 0
	saidSo := o.end == expired || o.end == tooLarge || o.end == rewound
	if !p.fresh && (p.failures == 0 || saidSo) {
		p.err = o.err
		return p.to(p.lister(o.now))
	}
	return p.backOff(p.lister(o.now), o)
}
