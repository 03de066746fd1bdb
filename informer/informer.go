package informer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// Config configures an Informer. For a built-in kind, the zero value watches all objects.
type Config struct {
	// Resource is the resource to watch. It is required unless the Go type is a built-in kind from k8s.io/api.
	Resource schema.GroupVersionResource
	// Reflector sets the namespace, selectors, facets and resync period. Its Kind defaults to the name of the Go type,
	// and its Format defaults to protobuf for a built-in kind.
	Reflector reflector.Config
	// Transform rewrites each object before it is cached. Default: transform.Default().
	Transform transform.Func
}

// An Informer caches the objects of one resource, and reads and writes them as T. Create it with New.
type Informer[T any] struct {
	*stages

	metadata func(*T) metav1.Object
}

// stages is the part of an Informer that does not depend on its Go type.
type stages struct {
	group    *Group
	kind     schema.GroupVersionKind
	config   reflector.Config
	selector labels.Selector // config.LabelSelector, parsed
	err      error           // an error in the configuration; if set, client and reflector are unusable

	hasDefaultTransform bool // cached objects lack only metadata that no patch removes

	client    rest.Interface
	reflector *reflector.Reflector
	deltas    *fifo.FIFO
	cache     *indexer.Indexer
	handlers  []func(indexer.Change)
}

// New adds an informer for T to g, as in New[corev1.Pod](g, Config{}). T is a struct that embeds metav1.ObjectMeta.
// [Group.Run] starts the informer, and returns any error in cfg.
func New[T any, P interface {
	*T
	metav1.Object
}](g *Group, cfg Config) *Informer[T] {
	g.mustNotHaveStarted("New")
	s := &stages{group: g, hasDefaultTransform: cfg.Transform == nil}
	cfg, err := cfg.withDefaults(P(new(T)))
	if err == nil {
		s.client, err = g.clientFor(cfg.Resource.GroupVersion())
	}
	if err == nil {
		if s.selector, err = labels.Parse(cfg.Reflector.LabelSelector); err != nil {
			err = fmt.Errorf("correct Config.Reflector.LabelSelector: %w", err)
		}
	}
	if err != nil {
		s.err = fmt.Errorf("informer for %s: %w", reflect.TypeFor[T](), err)
	}
	s.kind, s.config = cfg.Resource.GroupVersion().WithKind(cfg.Reflector.Kind), cfg.Reflector

	s.cache = indexer.New(cfg.Resource.Resource)
	s.deltas = fifo.New(s.cache, fifo.Config{Transform: cfg.Transform})
	s.reflector = reflector.New(s.client, cfg.Resource.Resource, s.deltas, cfg.Reflector)
	g.informers = append(g.informers, s)
	return &Informer[T]{s, func(o *T) metav1.Object { return P(o) }}
}

// withDefaults completes c for the Go type that object points to, and may modify object.
func (c Config) withDefaults(object metav1.Object) (Config, error) {
	if c.Transform == nil {
		c.Transform = transform.Default()
	}
	kind, builtIn := builtInKind(object)
	if !builtIn {
		c.Reflector.Kind = cmp.Or(c.Reflector.Kind, reflect.TypeOf(object).Elem().Name())
		if c.Resource.Version == "" || c.Resource.Resource == "" {
			return c, errors.New("the type is not a built-in kind; set the group, version and plural name in Config.Resource")
		}
		// Without the tag, every object would decode with empty metadata and no error.
		if err := json.Unmarshal([]byte(`{"kind":"Any","metadata":{"name":"a"}}`), object); err != nil || object.GetName() == "" {
			return c, errors.New("the type does not decode metadata; embed metav1.ObjectMeta with the tag `json:\"metadata\"`")
		}
		return c, nil
	}
	resource, _ := meta.UnsafeGuessKindToResource(kind) // the guess is right for every built-in kind
	c.Resource, c.Reflector.Kind = cmp.Or(c.Resource, resource), cmp.Or(c.Reflector.Kind, kind.Kind)
	c.Reflector.Format = cmp.Or(c.Reflector.Format, wire.Protobuf)
	if c.Resource != resource || c.Reflector.Kind != kind.Kind {
		return c, fmt.Errorf("%w: the type belongs to %s in %s; remove Config.Resource and Config.Reflector.Kind, or use another type",
			wire.ErrWrongKind, resource.Resource, resource.GroupVersion())
	}
	return c, nil
}

// builtInKind returns the kind of an object from k8s.io/api. It ignores the types that a program adds to client-go's scheme.
func builtInKind(object any) (kind schema.GroupVersionKind, ok bool) {
	o, ok := object.(runtime.Object)
	if !ok || !strings.HasPrefix(reflect.TypeOf(o).Elem().PkgPath(), "k8s.io/api/") {
		return kind, false
	}
	kinds, _, err := scheme.Scheme.ObjectKinds(o)
	if err != nil {
		return kind, false
	}
	return kinds[0], true
}

// Kind returns the group, version and kind of T, as an owner reference needs them.
func (i *Informer[T]) Kind() schema.GroupVersionKind { return i.kind }

// Indexer returns the untyped cache, for its statistics, a Packer, or reads that need no decoding.
func (i *Informer[T]) Indexer() *indexer.Indexer { return i.cache }

// Handle adds a handler, which receives every change and must not block. Call it before [Group.Run].
func (i *Informer[T]) Handle(handle func(indexer.Change)) {
	i.group.mustNotHaveStarted("Handle or Owns")
	i.handlers = append(i.handlers, handle)
}

// Get returns a copy of a cached object, and whether it exists. Like every read from the cache, it fails until the
// cache has synced, because an object that is not listed yet would look deleted.
func (i *Informer[T]) Get(key types.NamespacedName) (object T, found bool, err error) {
	if err := i.checkSynced(); err != nil {
		return object, false, err
	}
	return indexer.Read[T](i.cache).Get(key)
}

// List returns copies of the cached objects in a namespace, or in all namespaces if it is empty. See [indexer.Reader.List].
func (i *Informer[T]) List(namespace string) ([]T, error) {
	if err := i.checkSynced(); err != nil {
		return nil, err
	}
	return indexer.Read[T](i.cache).List(namespace)
}

// AddIndex adds an index as [indexer.AddIndex] does, and returns a function that lists the objects under one value.
func AddIndex[T any, V comparable](i *Informer[T], name string, values func(o *wire.Object, add func(V))) func(V) ([]T, error) {
	index := indexer.AddIndex(i.cache, name, values)
	return func(value V) ([]T, error) {
		if err := i.checkSynced(); err != nil {
			return nil, err
		}
		return indexer.ReadIndex[T](index, value)
	}
}

// ErrNotSynced is wrapped by the error of a read from a cache that has not synced. Handlers run during the initial lists,
// so their reads can get it. They may ignore it, because every object is reconciled once all caches have synced.
var ErrNotSynced = errors.New("has not synced")

func (s *stages) checkSynced() error {
	select {
	case <-s.cache.Synced():
		return nil
	default:
	}
	hint := "call Group.Run, and wait until Group.Ready returns nil"
	if s.group.started.Load() {
		hint = "its initial list is in progress; a handler may ignore this error, and other code must wait until Group.Ready returns nil"
	}
	return fmt.Errorf("the cache of %s %w: %w", s.kind.Kind, ErrNotSynced, cmp.Or(s.err, s.reflector.LastError(), errors.New(hint)))
}

// Key returns an object's namespace and name.
func Key(o metav1.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
}
