package informer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/indexer"
	"millrace/internal/controller/stagemetrics"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// Config configures an Informer. For a built-in kind, the zero value watches all objects.
type Config struct {
	// Resource is the resource to watch. It is required unless the Go type is a built-in kind from k8s.io/api.
	Resource schema.GroupVersionResource
	// Namespaces limits the informer to these namespaces. It opens a watch for each, so a Role in each is enough.
	Namespaces []string
	// Reflector sets the selectors, facets and resync period. Its Kind defaults to the name of the Go type,
	// and its Format defaults to protobuf for a built-in kind. Its Namespace is the same as one entry in Namespaces.
	Reflector reflector.Config
	// Transform rewrites each object before it is cached. Default: transform.Default().
	Transform transform.Func
	// SyncTimeout is how long a failing initial list is retried. The next failure then ends [Group.Run]. A list that is only
	// slow is not limited. Negative retries without end. Default: 2 minutes, in which an installation can add a CRD or a Role.
	SyncTimeout time.Duration
}

const defaultSyncTimeout = 2 * time.Minute

// An Informer caches the objects of one resource, and reads and writes them as T. Create it with New.
type Informer[T any] struct {
	*stages

	metadata func(*T) metav1.Object
}

// stages is the part of an Informer that does not depend on its Go type.
type stages struct {
	group     *Group
	kind      schema.GroupVersionKind
	resource  string // the plural name
	selectors selectors
	err       error // an error in the configuration; if set, client and the reflectors are unusable

	hasDefaultTransform bool // cached objects lack only metadata that no patch removes
	// isNamespaced is nil until the configuration or the first object shows whether the kind has namespaces.
	isNamespaced atomic.Pointer[bool]

	client    rest.Interface
	pipelines []*pipeline // one for each watched namespace, in order, or one for all namespaces

	handlerTurn sync.Mutex // held while the handlers run, so that the pipelines never call them concurrently
	handlers    []func(indexer.Change)
}

// New adds an informer for T to g, as in New[corev1.Pod](g, Config{}). T is a struct that embeds metav1.ObjectMeta.
// [Group.Run] starts the informer, and returns any error in cfg.
func New[T any, P interface {
	*T
	metav1.Object
}](g *Group, cfg Config) *Informer[T] {
	g.mustNotHaveStarted("New")
	s := &stages{group: g, hasDefaultTransform: cfg.Transform == nil}
	cfg, configErr := cfg.withDefaults(P(new(T)))
	s.kind, s.resource = cfg.Resource.GroupVersion().WithKind(cfg.Reflector.Kind), cfg.Resource.Resource

	var clientErr, selectorErr error
	s.client, clientErr = g.clientFor(cfg.Resource.GroupVersion())
	s.selectors, selectorErr = parseSelectors(cfg.Reflector)
	namespaces, namespaceErr := cfg.namespaces()
	if err := cmp.Or(configErr, clientErr, selectorErr, namespaceErr); err != nil {
		s.err = fmt.Errorf("informer for %s: %w", reflect.TypeFor[T](), err)
	}

	if namespaces[0] != metav1.NamespaceAll {
		s.isNamespaced.Store(new(true))
	}

	metrics := g.metrics.Chain(g.metricLabel("resource", s.resource))
	parts := make([]stagemetrics.Stages, len(namespaces))
	for n, namespace := range namespaces {
		p := newPipeline(s.client, cfg, namespace, metrics)
		s.pipelines = append(s.pipelines, p)
		parts[n] = stagemetrics.Stages{Reflector: p.reflector, FIFO: p.deltas, Indexer: p.cache}
	}
	metrics.Watch(parts...)
	g.informers = append(g.informers, s)
	return &Informer[T]{s, func(o *T) metav1.Object { return P(o) }}
}

// withDefaults completes c for the Go type that object points to, and may modify object.
func (c Config) withDefaults(object metav1.Object) (Config, error) {
	if c.Transform == nil {
		c.Transform = transform.Default()
	}
	c.SyncTimeout = cmp.Or(c.SyncTimeout, defaultSyncTimeout)
	kind, builtIn := builtInKind(object)
	if !builtIn {
		c.Reflector.Kind = cmp.Or(c.Reflector.Kind, reflect.TypeOf(object).Elem().Name())
		if c.Resource.Version == "" || c.Resource.Resource == "" {
			return c, errors.New("the type is not a built-in kind, so set the group, the version and the plural name in Config.Resource")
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
// It panics if the informer watches several namespaces; use Indexers then.
func (i *Informer[T]) Indexer() *indexer.Indexer {
	if len(i.pipelines) > 1 {
		panic("informer: the informer for " + i.kind.Kind + " has a cache for each of its namespaces; call Indexers instead of Indexer")
	}
	return i.pipelines[0].cache
}

// Indexers returns the untyped caches: one for each entry of Config.Namespaces, or else only one.
func (i *Informer[T]) Indexers() []*indexer.Indexer {
	caches := make([]*indexer.Indexer, len(i.pipelines))
	for n, p := range i.pipelines {
		caches[n] = p.cache
	}
	return caches
}

// Handle adds a handler, which receives every change, one at a time, and must not block. Call it before [Group.Run].
func (i *Informer[T]) Handle(handle func(indexer.Change)) {
	i.group.mustNotHaveStarted("Handle or Owns")
	i.handlers = append(i.handlers, handle)
}

// handle passes a change in any of the caches to every handler.
func (s *stages) handle(change indexer.Change) {
	s.handlerTurn.Lock()
	defer s.handlerTurn.Unlock()
	if s.isNamespaced.Load() == nil {
		s.isNamespaced.Store(new(change.Key.Namespace != ""))
	}
	for _, handle := range s.handlers {
		handle(change)
	}
}

// Key returns an object's namespace and name.
func Key(o metav1.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
}
