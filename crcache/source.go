package crcache

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"millrace/indexer"
	"millrace/reflector"
	"millrace/wire"
)

// A source is the watch of one namespace, or of all the others. As a reflector.Sink, it stores what the reflector receives.
type source struct {
	informer  *informer
	namespace string
	config    cache.Config
	run       func(context.Context) error
	synced    chan struct{}

	minResyncPeriod time.Duration // fixed when the informer starts

	// Only the reflector uses the fields below.
	unlisted map[types.NamespacedName]bool   // the stored keys that the current list has not returned; nil between lists
	changed  map[types.NamespacedName]object // what the current relist will store when it is complete
	rejected map[types.NamespacedName]bool   // the keys that keep the source from syncing
}

func (b *byteCache) newSource(i *informer, mapping *meta.RESTMapping, namespace string, config cache.Config) (*source, error) {
	s := &source{informer: i, namespace: namespace, config: config, synced: make(chan struct{}), minResyncPeriod: *config.SyncPeriod}
	watch := reflector.Config{
		Namespace: namespace, LabelSelector: config.LabelSelector.String(), FieldSelector: config.FieldSelector.String(),
		Format: i.format(b.rest.ContentType), Kind: mapping.GroupVersionKind.Kind,
		BookmarksOptional: true, // each relist sends every object to every handler
	}
	if only, ok := config.FieldSelector.RequiresExactMatch("metadata.namespace"); ok && i.namespaced {
		watch.Namespace = cmp.Or(namespace, only) // so that a Role in that namespace is enough
	}
	httpClient := *b.opts.HTTPClient
	if i.form == metadataForm {
		watch.Kind, httpClient.Transport = "", metadataOnly{cmp.Or(httpClient.Transport, http.DefaultTransport)}
	}
	unlimited := rest.CopyConfig(b.rest)
	unlimited.QPS, unlimited.RateLimiter = -1, nil
	client, err := apiutil.RESTClientForGVK(i.gvk, true, false, unlimited, serializer.NewCodecFactory(b.opts.Scheme), &httpClient)
	if err != nil {
		return nil, err
	}
	s.run = func(ctx context.Context) error {
		handle := b.opts.DefaultWatchErrorHandler
		if handle == nil {
			handle = toolscache.DefaultWatchErrorHandler
		}
		// The handler expects client-go's reflector, for its name and type. This one never runs.
		r := toolscache.NewNamedReflector(i.store.Name(), &toolscache.ListWatch{}, i.newObject(), nil, 0)
		watch.Trace.Failed = func(f reflector.Failure) { handle(ctx, r, f.Err) }
		return reflector.New(client, mapping.Resource.Resource, s, watch).Run(ctx)
	}
	return s, nil
}

// allowResyncPeriod lowers minResyncPeriod for a handler. As in client-go, that is possible only before the informer starts.
func (s *source) allowResyncPeriod(requested *time.Duration) {
	if requested != nil && *requested > 0 {
		s.minResyncPeriod = min(s.minResyncPeriod, *requested)
	}
}

// resyncPeriodFor returns the period for a handler that has requested one, or passes nil. Zero means no resyncs.
func (s *source) resyncPeriodFor(requested *time.Duration) time.Duration {
	period := *cmp.Or(requested, s.config.SyncPeriod)
	if period <= 0 || s.minResyncPeriod <= 0 {
		return 0
	}
	return max(period, s.minResyncPeriod, time.Second)
}

// replay takes a snapshot of the source's objects, and returns the events that describe makes of them.
func (s *source) replay(describe func(object) (event, bool)) iter.Seq[event] {
	snapshot := s.snapshot()
	return func(yield func(event) bool) {
		for o := range snapshot {
			if e, ok := describe(o); ok && !yield(e) {
				return
			}
		}
	}
}

func (s *source) snapshot() iter.Seq[object] {
	all := s.informer.snapshot(s.namespace)
	return func(yield func(object) bool) {
		for o := range all {
			if s.informer.sourceOf(o.key().Namespace) == s && !yield(o) {
				return
			}
		}
	}
}

// Begin implements reflector.Sink.
func (s *source) Begin() {
	s.unlisted, s.changed, s.rejected = map[types.NamespacedName]bool{}, map[types.NamespacedName]object{}, map[types.NamespacedName]bool{}
	for o := range s.snapshot() {
		s.unlisted[o.key()] = true
	}
}

// Item implements reflector.Sink. Reads wait for the first sync, so the initial list is stored and compressed as it arrives.
func (s *source) Item(o *wire.Object) error {
	i := s.informer
	// As in client-go, a transform runs again on an unchanged object, because its result may depend on more than the object.
	if s.config.Transform == nil && i.lookup(o.Key()).isStoredAs(o) {
		delete(s.unlisted, o.Key())
		return nil
	}
	next, err := s.prepare(o)
	if err != nil {
		delete(s.unlisted, o.Key())
		return err
	}
	key := next.key()
	delete(s.unlisted, key)
	switch old := i.lookup(key); {
	case !isClosed(s.synced):
		i.mu.Lock()
		i.applyLocked(key, old, next, true)
		i.mu.Unlock()
		i.compressor.packer.Handle(indexer.Change{Key: key, New: next.bytes, Initial: true})
	case next.isPinned():
		s.changed[key] = next
	case old.isStoredAs(next.bytes):
		delete(s.changed, key)
	default:
		s.changed[key] = object{bytes: next.bytes} // the values of a whole list would take as much memory as the stock cache
	}
	return nil
}

// Keep implements reflector.Sink.
func (s *source) Keep(key types.NamespacedName) {
	delete(s.unlisted, key)
	if key.Name == "" {
		clear(s.unlisted) // the object may be any of them
	}
	s.rejected[key] = true
}

// Commit implements reflector.Sink. As client-go does, it reports each listed object that was already cached as an update,
// even if the object is unchanged or has a new UID.
func (s *source) Commit(string) {
	i, changed := s.informer, s.changed
	i.mu.Lock()
	defer i.mu.Unlock()
	var events []event
	for key := range s.unlisted {
		if old := i.lookup(key); old.exists() {
			events = append(events, event{old: old, tombstone: true})
			i.applyLocked(key, old, object{}, false)
		}
	}
	for key, next := range changed {
		old := i.lookup(key)
		events = append(events, event{old: old, new: next})
		i.applyLocked(key, old, next, false)
	}
	s.Abort()
	s.publishLocked(slices.Values(events), s.replay(func(o object) (event, bool) { return event{old: o, new: o}, !changed[o.key()].exists() }))
}

// Abort implements reflector.Sink.
func (s *source) Abort() { s.unlisted, s.changed = nil, nil }

// Add implements reflector.Sink.
func (s *source) Add(o *wire.Object) error { return s.Update(o) }

// Found implements reflector.Sink.
func (s *source) Found(o *wire.Object) error { return s.Update(o) }

// Update implements reflector.Sink. It decodes the change once, for all handlers and indexes, and for the reads that follow.
func (s *source) Update(o *wire.Object) error {
	next, err := s.prepare(o)
	if err != nil {
		return err
	}
	i := s.informer
	e := i.describeChange(next)
	i.mu.Lock()
	defer i.mu.Unlock()
	i.applyLocked(next.key(), e.old, e.new, false)
	s.publishLocked(slices.Values([]event{e}))
	return nil
}

// Delete implements reflector.Sink.
func (s *source) Delete(o *wire.Object) error {
	key := o.Key()
	last, err := s.prepare(o)
	delete(s.rejected, key)
	if err == nil {
		key = last.key()
	}
	if s.unlisted != nil { // a streaming list includes concurrent changes
		s.unlisted[key] = true
		delete(s.changed, key)
		return nil
	}
	var change event
	if err == nil {
		change = s.informer.describeChange(last)
	}
	if change.new.value != nil {
		s.remove(key, change.old, event{old: change.new})
	} else {
		s.Gone(key)
	}
	return nil
}

// Gone implements reflector.Sink.
func (s *source) Gone(key types.NamespacedName) {
	old := s.informer.lookup(key)
	s.remove(key, old, event{old: old, tombstone: true})
}

func (s *source) remove(key types.NamespacedName, old object, e event) {
	delete(s.rejected, key)
	s.informer.mu.Lock()
	defer s.informer.mu.Unlock()
	s.informer.applyLocked(key, old, object{}, false)
	s.publishLocked(func(yield func(event) bool) { _ = e.old.exists() && yield(e) })
}

// Bookmark implements reflector.Sink.
func (*source) Bookmark(string) {}

// Resync implements reflector.Sink. The listeners schedule their own resyncs.
func (*source) Resync() {}

// prepare returns what to store for a borrowed object, and records whether that failed. A transform may change the key.
func (s *source) prepare(o *wire.Object) (object, error) {
	result, err := s.informer.prepare(o, s.config.Transform)
	if err == nil && result.key() != o.Key() && s.informer.sourceOf(result.key().Namespace) != s {
		err = fmt.Errorf("transform %s: the new namespace %q is outside this watch; keep the namespace", o.Key(), result.key().Namespace)
	}
	if err == nil {
		delete(s.rejected, o.Key())
	} else if !isClosed(s.synced) {
		s.rejected[o.Key()] = true
	}
	return result, err
}

// publishLocked queues events for the handlers. Before the source has synced, it drops them, because the handlers will get a snapshot.
func (s *source) publishLocked(events ...iter.Seq[event]) {
	if !isClosed(s.synced) {
		if len(s.rejected) == 0 {
			s.informer.markSyncedLocked(s)
		}
		return
	}
	for l := range s.informer.listeners {
		for _, each := range events {
			l.push(each)
		}
	}
}
