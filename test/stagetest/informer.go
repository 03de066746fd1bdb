package stagetest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/predicate"
	"millrace/reflector"
	"millrace/transform"
	"millrace/wire"
)

// An informer is the informer pipeline for one resource. Its FIFO is popped only when the test script runs the step command.
type informer struct {
	source   *reflector.Reflector
	fifo     *fifo.FIFO
	store    *indexer.Indexer
	byOwner  *indexer.Index[types.UID]
	byFirst  *indexer.Index[types.UID]
	byLabel  *indexer.Index[string]
	handlers []func(indexer.Change)

	// The reflector's last reported state, guarded by World.mu.
	state   reflector.State
	version string // the last resourceVersion that the reflector observed
	failure error  // the reason for the current backoff, once it has been printed

	lastKey types.NamespacedName // key of the last event; used only by the reflector's goroutine
}

// sink wraps a FIFO to record the key of the last event.
type sink struct {
	*fifo.FIFO

	of *informer
}

func (s sink) Add(o *wire.Object) error    { s.of.lastKey = o.Key(); return s.FIFO.Add(o) }
func (s sink) Update(o *wire.Object) error { s.of.lastKey = o.Key(); return s.FIFO.Update(o) }
func (s sink) Delete(o *wire.Object) error { s.of.lastKey = o.Key(); return s.FIFO.Delete(o) }

// A resource is an API resource that scripts can use.
type resource struct {
	name, kind string
	version    schema.GroupVersion
}

func resources() []resource {
	return []resource{
		{crds.ResourceTaskRuns, crds.KindTaskRun, schema.GroupVersion{Group: crds.Group, Version: "v1"}},
		{"pods", "Pod", schema.GroupVersion{Version: "v1"}},
	}
}

// byKind finds a resource by its plural name or by its kind.
func byKind(name string) (resource, error) {
	var known []string
	for _, r := range resources() {
		if strings.EqualFold(name, r.kind) || name == r.name {
			return r, nil
		}
		known = append(known, strings.ToLower(r.kind))
	}
	return resource{}, fmt.Errorf("unknown resource %q: want one of %s", name, strings.Join(known, ", "))
}

// client returns a REST client for one API group of the fake server.
func (w *World) client(of schema.GroupVersion) (rest.Interface, error) {
	path := "/apis"
	if of.Group == "" {
		path = "/api"
	}
	return rest.RESTClientFor(&rest.Config{
		Host: "http://apiserver", Transport: w.http, APIPath: path, QPS: -1,
		GroupVersion: &of, NegotiatedSerializer: serializer.WithoutConversionCodecFactory{CodecFactory: scheme.Codecs},
	})
}

// predicates returns the event filters that a script can select by name.
func predicates() map[string]predicate.Func {
	return map[string]predicate.Func{
		"":                   func(indexer.Change) bool { return true },
		"generation-changed": predicate.GenerationChanged,
		"dependent":          predicate.Dependent,
	}
}

// start starts the informer for a resource. If the predicate passes, a TaskRun event enqueues the TaskRun and a
// pod event enqueues the pod's owners.
func (w *World) start(ctx context.Context, r resource, via string, cfg reflector.Config) error {
	client, err := w.client(r.version)
	if err != nil {
		return fmt.Errorf("client of %s: %w", r.name, err)
	}
	c, view := &informer{store: indexer.New(r.name)}, w.shown.Resource(r.name)
	c.byOwner = indexer.AddIndex(c.store, "owner", indexer.OwnerUID)
	c.byFirst = indexer.AddIndex(c.store, "first-owner", firstOwner)
	c.byLabel = indexer.AddIndex(c.store, "label", indexer.Label("app"))
	c.fifo = fifo.New(c.store, fifo.Config{Transform: transform.Default()})
	cfg.Kind, cfg.Rand, cfg.Trace = r.kind, rand.NewPCG(1, 2), view.Source(w.tracing(r.name, c))
	c.source = reflector.New(client, r.name, sink{c.fifo, c}, cfg)
	view.Attach(c.source, c.fifo, c.store)
	if err := w.handle(r, c, via); err != nil {
		return err
	}
	w.informers[r.name] = c
	w.names = append(w.names, r.name)
	w.parts.Go(func() error { return c.source.Run(ctx) })
	return nil
}

// handle sets an informer's event handler. The argument via names the predicate that filters the events. If it is empty, all events pass.
func (w *World) handle(r resource, c *informer, via string) error {
	lets, known := predicates()[via]
	if !known {
		return fmt.Errorf("unknown predicate %q: want generation-changed, dependent or none", via)
	}
	enqueue := handler.Enqueue(r.name, printingQueue{w})
	if r.kind != crds.KindTaskRun {
		enqueue = handler.EnqueueOwner(r.name, schema.GroupKind{Group: crds.Group, Kind: crds.KindTaskRun}, printingQueue{w})
	}
	c.handlers = []func(indexer.Change){handler.WhenElse(lets, enqueue, func(indexer.Change) {
		w.printf("predicate", "%s drops it", via)
	})}
	return nil
}

// firstOwner indexes an object by its first owner only, to demonstrate a common controller mistake.
func firstOwner(o *wire.Object, add func(types.UID)) {
	for _, owner := range o.Owners() {
		add(owner.UID)
		return
	}
}

// tracing returns hooks that print the reflector's activity.
func (w *World) tracing(name string, c *informer) reflector.Trace {
	return reflector.Trace{
		Moved: func(from, to reflector.State) {
			w.printResourcef("reflector", name, "%s → %s", from, to)
			w.note(c, to)
		},
		Listed: func(l reflector.List) {
			w.printResourcef("reflector", name, "listed %d, because: %s", l.Items, l.Cause)
			w.printPending(name, c, func(key types.NamespacedName) bool { return key.Name != "" })
		},
		Event: func(t wire.EventType) {
			if t != wire.Bookmark {
				w.printResourcef("reflector", name, "%s", t)
				w.printPending(name, c, func(key types.NamespacedName) bool { return key == c.lastKey })
			}
			w.note(c, reflector.Watching)
		},
		Failed: func(f reflector.Failure) {
			w.printResourcef("reflector", name, "failed: %v; again in %s", f.Err, f.Wait.Round(time.Millisecond))
			w.mu.Lock()
			defer w.mu.Unlock()
			c.failure = f.Err
		},
		Refused:     func(r reflector.Refusal) { w.printResourcef("reflector", name, "refused %s: %v", r.Key, r.Err) },
		Quarantined: func(r reflector.Refusal) { w.printResourcef("reflector", name, "quarantined %s", r.Key) },
		Released:    func(q reflector.Quarantined) { w.printResourcef("reflector", name, "released %s", q.Key) },
		Resynced:    func() { w.printResourcef("reflector", name, "resync") },
	}
}

// printPending prints the pending FIFO entries whose keys match a filter.
func (w *World) printPending(name string, c *informer, of func(types.NamespacedName) bool) {
	for _, e := range c.fifo.Waiting(1000) {
		if of(e.Key) {
			w.printResourcef("fifo", name, "%s", w.entry(e))
		}
	}
}

// note records the reflector's state and resourceVersion. Callers must print their output first, because
// World.CaughtUp can return true as soon as the state is recorded.
func (w *World) note(c *informer, state reflector.State) {
	version := c.source.Status().ResourceVersion
	w.mu.Lock()
	defer w.mu.Unlock()
	c.state, c.version, c.failure = state, version, nil
}

// CaughtUp reports whether every reflector has processed and printed all server changes so far. It replaces
// synctest.Wait when a script runs in real time.
func (w *World) CaughtUp() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, c := range w.informers {
		order, err := wire.CompareResourceVersions(c.version, w.newest[name])
		isCaughtUp := c.state == reflector.Watching && (err != nil || order >= 0)
		if w.down {
			isCaughtUp = c.failure != nil
		} else if w.atGone {
			isCaughtUp = apierrors.IsResourceExpired(c.failure)
		}
		if !isCaughtUp {
			return false
		}
	}
	return true
}

// step takes one entry out of the FIFO, as the indexer's Run does.
func (w *World) step(ctx context.Context, name string, c *informer) error {
	return c.fifo.Pop(ctx, func(e fifo.Entry) error {
		for _, change := range c.store.Apply(e) {
			w.printf("indexer", "%s %s", name, w.change(change))
			for _, handle := range c.handlers {
				handle(change)
			}
		}
		return nil
	})
}
