package crcache

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// For returns a value for manager.Options.NewCache. The cache stores objects of the given kinds as bytes, in every API version,
// whether they are read as typed, unstructured or metadata-only objects. Other kinds use the stock cache.
func For(kinds ...client.Object) cache.NewCacheFunc { return Config{}.For(kinds...) }

// Config trades memory for CPU time. The zero value is valid.
type Config struct {
	// CompressAfter is how long an object stays uncompressed after a change. The default is one minute. It is compressed
	// sooner if 10,000 other changes follow, so that a mass update does not multiply the cache's memory.
	CompressAfter time.Duration
	// DecodedBytes limits the memory of the recently used objects that stay decoded, for each kind. The default is
	// enough for a twelfth of the objects, but at least 256 KiB and at most 32 MiB.
	DecodedBytes int
}

// For is like the function For, but uses c.
func (c Config) For(kinds ...client.Object) cache.NewCacheFunc {
	return func(config *rest.Config, opts cache.Options) (cache.Cache, error) {
		switch {
		case len(kinds) == 0:
			return nil, errors.New("crcache: no kinds were chosen; pass at least one, as in crcache.For(&corev1.Pod{})")
		case c.CompressAfter != 0 && c.CompressAfter < time.Millisecond:
			return nil, fmt.Errorf("crcache: Config.CompressAfter is %s; use at least 1ms, such as 5*time.Minute", c.CompressAfter)
		case c.DecodedBytes < 0:
			return nil, fmt.Errorf("crcache: Config.DecodedBytes is %d; use a positive number, such as 64<<20", c.DecodedBytes)
		}
		opts, err := withClients(config, opts)
		if err != nil {
			return nil, err
		}
		b := &byteCache{
			config:    Config{cmp.Or(c.CompressAfter, time.Minute), c.DecodedBytes},
			rest:      rest.CopyConfig(config),
			opts:      opts,
			kinds:     map[schema.GroupKind]bool{},
			informers: map[informerKey]*informer{},
		}
		if b.stock, err = cache.New(config, opts); err != nil {
			return nil, err
		}
		for _, object := range kinds {
			if err := b.choose(object); err != nil {
				return nil, err
			}
		}
		return b, nil
	}
}

// byteCache implements cache.Cache. It passes each call to an informer of its own, or to the stock cache.
type byteCache struct {
	config Config
	rest   *rest.Config
	opts   cache.Options
	kinds  map[schema.GroupKind]bool
	stock  cache.Cache

	mu        sync.RWMutex
	informers map[informerKey]*informer
	ctx       context.Context //nolint:containedctx // It is nil before Start, and runs the informers that are added later.
	running   sync.WaitGroup
}

// choose adds the kind of object to b.kinds. An unknown kind is only logged, because its CRD may be installed later.
func (b *byteCache) choose(object client.Object) error {
	if v := reflect.ValueOf(object); !v.IsValid() || v.Kind() == reflect.Pointer && v.IsNil() {
		return errors.New("crcache: a kind is nil; pass an empty object, as in crcache.For(&corev1.Pod{})")
	}
	gvk, err := apiutil.GVKForObject(object, b.opts.Scheme)
	if err != nil {
		return fmt.Errorf("crcache: find the kind of %T: %w; add the type to the manager's Scheme, or call SetGroupVersionKind on an untyped object",
			object, err)
	}
	if item, isList := strings.CutSuffix(gvk.Kind, "List"); isList {
		if _, err := b.opts.Mapper.RESTMapping(schema.GroupKind{Group: gvk.Group, Kind: item}, gvk.Version); err == nil {
			return fmt.Errorf("crcache: %s is a list; choose the kind %s", gvk.Kind, item)
		}
	}
	b.kinds[gvk.GroupKind()] = true
	mapping, err := b.opts.Mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) {
		log.Log.WithName("crcache").Error(err, "The API server does not have this kind; check its spelling, or install its CRD", "kind", gvk.String())
	} else if err == nil {
		b.kinds[mapping.GroupVersionKind.GroupKind()] = true // the mapper may resolve the kind to another group or spelling
	}
	return nil
}

// keyOf returns the key of the informer for an object or a list, and whether b stores that kind.
// The stock cache reports an object whose kind cannot be found.
func (b *byteCache) keyOf(object runtime.Object) (informerKey, bool) {
	gvk, err := apiutil.GVKForObject(object, b.opts.Scheme)
	if _, isList := object.(client.ObjectList); isList && meta.IsListType(object) {
		gvk.Kind = strings.TrimSuffix(gvk.Kind, "List")
	}
	return informerKey{gvk, formOf(object)}, err == nil && b.kinds[gvk.GroupKind()]
}

// informer returns the informer for key. If create is true, it adds a missing informer.
func (b *byteCache) informer(key informerKey, create bool) (i *informer, err error) {
	b.mu.RLock()
	i = b.informers[key]
	b.mu.RUnlock()
	if i != nil {
		return i, nil
	}
	if !create {
		return nil, &cache.ErrResourceNotCached{GVK: key.gvk}
	}
	if i, err = b.newInformer(key); err != nil { // this may call the API server, so it runs without the lock
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.informers[key] == nil {
		b.informers[key] = i
		b.startLocked(i)
	}
	return b.informers[key], nil
}

func (b *byteCache) startLocked(i *informer) {
	if b.ctx != nil && b.ctx.Err() == nil {
		b.running.Go(i.start(b.ctx))
	}
}

// Start runs the informers of both caches, and returns when all have stopped. A second call is an error.
func (b *byteCache) Start(ctx context.Context) error {
	b.mu.Lock()
	if b.ctx != nil {
		b.mu.Unlock()
		return errors.New("informer already started")
	}
	ctx, stop := context.WithCancel(ctx)
	b.ctx = ctx
	for _, i := range b.informers {
		b.startLocked(i)
	}
	b.mu.Unlock()
	err := b.stock.Start(ctx)
	b.mu.Lock() // startLocked must not add to b.running during Wait
	stop()
	b.mu.Unlock()
	b.running.Wait()
	return err
}

// NeedLeaderElection tells a manager to start the cache on every replica.
func (*byteCache) NeedLeaderElection() bool { return false }

// WaitForCacheSync waits for the stock cache, and then for the informers that exist at that moment.
func (b *byteCache) WaitForCacheSync(ctx context.Context) bool {
	if !b.stock.WaitForCacheSync(ctx) { // this also waits for Start
		return false
	}
	b.mu.RLock()
	informers := slices.Collect(maps.Values(b.informers))
	b.mu.RUnlock()
	return !slices.ContainsFunc(informers, func(i *informer) bool { return i.await(ctx, i.synced) != nil })
}

// GetInformer returns an informer of the byte cache for a chosen kind, and otherwise that of the stock cache. So do the methods below.
func (b *byteCache) GetInformer(ctx context.Context, object client.Object, opts ...cache.InformerGetOption) (cache.Informer, error) {
	if key, chosen := b.keyOf(object); chosen {
		return b.syncedInformer(ctx, key, opts)
	}
	return b.stock.GetInformer(ctx, object, opts...)
}

// GetInformerForKind is GetInformer for the Go type that the scheme has for gvk.
func (b *byteCache) GetInformerForKind(ctx context.Context, gvk schema.GroupVersionKind, opts ...cache.InformerGetOption) (cache.Informer, error) {
	if !b.kinds[gvk.GroupKind()] {
		return b.stock.GetInformerForKind(ctx, gvk, opts...)
	}
	object, err := b.opts.Scheme.New(gvk)
	if err != nil {
		return nil, err
	}
	return b.syncedInformer(ctx, informerKey{gvk, formOf(object)}, opts)
}

func (b *byteCache) syncedInformer(ctx context.Context, key informerKey, opts []cache.InformerGetOption) (cache.Informer, error) {
	var o cache.InformerGetOptions
	for _, apply := range opts {
		apply(&o)
	}
	i, err := b.informer(key, true)
	if err == nil && i.started.Load() && (o.BlockUntilSynced == nil || *o.BlockUntilSynced) {
		err = i.await(ctx, i.synced)
	}
	if err != nil {
		return nil, err
	}
	return i, nil
}

// RemoveInformer stops the informer and drops its objects. It does nothing if there is none.
func (b *byteCache) RemoveInformer(ctx context.Context, object client.Object) error {
	key, chosen := b.keyOf(object)
	if !chosen {
		return b.stock.RemoveInformer(ctx, object)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if i := b.informers[key]; i != nil && i.stop != nil {
		i.stop()
	}
	delete(b.informers, key)
	return nil
}

// IndexField creates the informer if it does not exist yet.
func (b *byteCache) IndexField(ctx context.Context, object client.Object, field string, values client.IndexerFunc) error {
	key, chosen := b.keyOf(object)
	if !chosen {
		return b.stock.IndexField(ctx, object, field, values)
	}
	i, err := b.informer(key, true)
	if err != nil {
		return err
	}
	return i.AddIndexers(fieldIndex(field, values))
}

// Get starts the informer on first use, unless ReaderFailOnMissingInformer is set.
func (b *byteCache) Get(ctx context.Context, name client.ObjectKey, object client.Object, opts ...client.GetOption) error {
	key, chosen := b.keyOf(object)
	if !chosen {
		return b.stock.Get(ctx, name, object, opts...)
	}
	i, err := b.informer(key, !b.opts.ReaderFailOnMissingInformer)
	if err != nil {
		return err
	}
	return i.get(ctx, name, object, new(client.GetOptions).ApplyOptions(opts))
}

// List starts the informer on first use, as Get does.
func (b *byteCache) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	key, chosen := b.keyOf(list)
	if !chosen {
		return b.stock.List(ctx, list, opts...)
	}
	i, err := b.informer(key, !b.opts.ReaderFailOnMissingInformer)
	if err != nil {
		return err
	}
	return i.list(ctx, list, new(client.ListOptions).ApplyOptions(opts))
}
