package crcache

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"millrace/indexer"
)

// An informer caches one kind in one form, and implements cache.Informer. The watches of all namespaces share its store.
type informer struct {
	codec
	log        klog.Logger
	namespaced bool
	sources    map[string]*source // by namespace; see watchConfigs
	store      *indexer.Indexer
	pinned     toolscache.ThreadSafeStore // the objects that bytes cannot represent; no key is in both stores
	logPinned  sync.Once
	compressor *compressor
	decoded    *decodedCache
	synced     chan struct{}
	stop       context.CancelFunc // nil before start; guarded by byteCache.mu
	running    sync.WaitGroup

	// mu makes a change of the stores atomic with the queueing of its events. Readers hold it only to take a snapshot.
	mu        sync.RWMutex
	started   atomic.Bool
	stopped   bool
	listeners map[*listener]bool
	indexes   map[string]*indexer.Index[string]
	applying  [2]object // the old and the new version of the object that is being stored, decoded once for all indexes
}

func (b *byteCache) newInformer(key informerKey) (*informer, error) {
	mapping, err := b.opts.Mapper.RESTMapping(key.gvk.GroupKind(), key.gvk.Version)
	if err != nil {
		return nil, err
	}
	i := &informer{
		log:        log.Log.WithName("crcache").WithValues("kind", key.gvk.Kind, "form", key.form),
		namespaced: mapping.Scope.Name() == meta.RESTScopeNameNamespace,
		sources:    map[string]*source{},
		store:      indexer.New(mapping.Resource.Resource),
		pinned:     newPinnedStore(),
		decoded:    &decodedCache{maxBytes: b.config.DecodedBytes},
		synced:     make(chan struct{}),
		listeners:  map[*listener]bool{},
		indexes:    map[string]*indexer.Index[string]{},
	}
	if i.codec, err = newCodec(key, b.opts.Scheme); err != nil {
		return nil, err
	}
	i.compressor = newCompressor(i.store, b.config.CompressAfter, i.decoded)
	for namespace, config := range watchConfigs(b.opts, key.gvk, i.namespaced) {
		if i.sources[namespace], err = b.newSource(i, mapping, namespace, config); err != nil {
			return nil, err
		}
	}
	return i, nil
}

// start starts the informer's goroutines. The returned function waits until they have stopped.
func (i *informer) start(ctx context.Context) (wait func()) {
	ctx, i.stop = context.WithCancel(klog.NewContext(ctx, i.log))
	run := func(stage func(context.Context) error) {
		i.running.Go(func() {
			if err := stage(ctx); err != nil {
				i.log.Error(err, "A part of the cache has stopped")
			}
		})
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	run(i.compressor.run)
	for _, s := range i.sources {
		run(s.run)
	}
	i.started.Store(true)
	for l := range i.listeners {
		i.running.Go(l.run)
	}
	return func() {
		<-ctx.Done()
		i.mu.Lock()
		i.stopped = true
		for l := range i.listeners {
			i.removeLocked(l)
		}
		i.mu.Unlock()
		i.running.Wait()
	}
}

// sourceOf returns the watch that covers a namespace, or nil.
func (i *informer) sourceOf(namespace string) *source {
	if s := i.sources[namespace]; s != nil {
		return s
	}
	return i.sources[cache.AllNamespaces]
}

// await waits until synced is closed.
func (i *informer) await(ctx context.Context, synced <-chan struct{}) error {
	if isClosed(synced) {
		return nil
	}
	select {
	case <-synced:
		return nil
	case <-ctx.Done():
		return apierrors.NewTimeoutError(fmt.Sprintf("failed waiting for *%s Informer to sync", i.goType), 0)
	}
}

// markSyncedLocked sends the objects of a source that has just synced to the handlers.
func (i *informer) markSyncedLocked(s *source) {
	close(s.synced)
	for l := range i.listeners {
		l.attachLocked(s)
	}
	for _, other := range i.sources {
		if !isClosed(other.synced) {
			return
		}
	}
	if err := i.compressor.finishInitialList(); err != nil {
		i.log.Error(err, "Cannot compress the initial list")
	}
	close(i.synced)
	pinned := len(i.pinned.List())
	i.log.Info("Byte cache has synced", "objects", i.store.Stats().Objects+pinned, "pinned", pinned)
	for l := range i.listeners {
		l.markSyncedLocked()
	}
}

// HasSynced implements cache.Informer.
func (i *informer) HasSynced() bool { return isClosed(i.synced) }

// HasSyncedChecker implements cache.Informer.
func (i *informer) HasSyncedChecker() toolscache.DoneChecker {
	return doneChecker{"informer for " + i.gvk.Kind, i.synced}
}

// IsStopped implements cache.Informer.
func (i *informer) IsStopped() bool {
	i.mu.RLock()
	defer i.mu.RUnlock()
	return i.stopped
}

// AddEventHandler implements cache.Informer.
func (i *informer) AddEventHandler(h toolscache.ResourceEventHandler) (toolscache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(h, toolscache.HandlerOptions{})
}

// AddEventHandlerWithResyncPeriod implements cache.Informer.
func (i *informer) AddEventHandlerWithResyncPeriod(h toolscache.ResourceEventHandler, d time.Duration) (toolscache.ResourceEventHandlerRegistration, error) {
	return i.AddEventHandlerWithOptions(h, toolscache.HandlerOptions{ResyncPeriod: &d})
}

// AddEventHandlerWithOptions implements cache.Informer.
func (i *informer) AddEventHandlerWithOptions(
	h toolscache.ResourceEventHandler, opts toolscache.HandlerOptions,
) (toolscache.ResourceEventHandlerRegistration, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.stopped {
		return nil, errors.New("the handler was not added, because the informer has stopped already")
	}
	l := newListener(i, h, opts)
	i.listeners[l] = true
	for _, s := range i.sources {
		if !i.started.Load() {
			s.allowResyncPeriod(l.resyncPeriod)
		} else if isClosed(s.synced) {
			l.attachLocked(s)
		}
	}
	if i.HasSynced() {
		l.markSyncedLocked()
	}
	if i.started.Load() {
		i.running.Go(l.run)
	}
	return l, nil
}

// RemoveEventHandler implements cache.Informer.
func (i *informer) RemoveEventHandler(handle toolscache.ResourceEventHandlerRegistration) error {
	l, ok := handle.(*listener)
	if !ok {
		return fmt.Errorf("cannot remove a handler by a %T; pass the result of this informer's AddEventHandler", handle)
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.listeners[l] {
		i.removeLocked(l)
	}
	return nil
}

func (i *informer) removeLocked(l *listener) {
	delete(i.listeners, l)
	close(l.removed)
	for _, timer := range l.resyncTimers {
		timer.Stop()
	}
}

type doneChecker struct {
	name string
	done <-chan struct{}
}

func (c doneChecker) Name() string          { return c.name }
func (c doneChecker) Done() <-chan struct{} { return c.done }

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// signal wakes the receiver of a channel that has a buffer of one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
