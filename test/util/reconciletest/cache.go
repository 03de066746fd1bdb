package reconciletest

import (
	"strings"

	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/test/util/transcript"
	"millrace/wire"
)

type cache struct {
	store   *indexer.Indexer
	scanner *wire.Scanner
}

// NewCache returns a cache for the objects of one kind. Later writes to the API server reach the cache at once, unless a test pauses the caches.
func (c *Cluster) NewCache(kind string, facets ...wire.Facet) *indexer.Indexer {
	c.caches[kind] = cache{indexer.New(strings.ToLower(kind) + "s"), wire.NewScanner(facets...)}
	c.caches[kind].store.Apply(fifo.Entry{ResourceVersion: "1"}) // as after an empty list
	return c.caches[kind].store
}

// sendEvent updates the cache of a kind, or holds the update back while the caches are paused.
func (c *Cluster) sendEvent(kind string, event watch.EventType, raw []byte) {
	if c.paused {
		c.heldEvents = append(c.heldEvents, func() { c.updateCache(kind, event, raw) })
		return
	}
	c.updateCache(kind, event, raw)
}

func (c *Cluster) updateCache(kind string, event watch.EventType, raw []byte) {
	of, ok := c.caches[kind]
	if !ok {
		return
	}
	object, err := of.scanner.Scan(wire.JSON, raw)
	if err != nil {
		c.tb.Fatalf("caching %s: %v", raw, err)
	}
	if kind == c.Kind {
		c.runs[object.Key().Name] = true
	}
	delta := map[watch.EventType]fifo.DeltaType{watch.Added: fifo.Added, watch.Modified: fifo.Updated, watch.Deleted: fifo.Deleted}[event]
	of.store.Apply(fifo.Entry{
		Key: object.Key(), ResourceVersion: object.ResourceVersion(), Deltas: []fifo.Delta{{Type: delta, Object: object.Own(), UID: object.UID()}},
	})
}

func (c *Cluster) resumeCaches() {
	for _, send := range c.heldEvents {
		send()
	}
	c.paused, c.heldEvents = false, nil
}

func (c *Cluster) doCache(command transcript.Command) error {
	switch command.Word(0) {
	case "pause":
		c.paused = true
	case "resume":
		c.resumeCaches()
	case "distrust":
		for name := range c.runs {
			c.Gate.Doubt(Key(name))
		}
	case "forget":
		kind, names, err := c.Objects(command.Words()[1:])
		c.paused = true
		for _, name := range names {
			c.updateCache(kind, watch.Deleted, c.Object(kind, name))
			c.sendEvent(kind, watch.Added, c.Object(kind, name))
		}
		return err
	default:
		return fmt.Errorf("unknown subcommand %q: want pause, resume, distrust or forget", command.Word(0))
	}
	return nil
}

// A Gate is a fake reconcile.Gate that never delays a reconcile. It only records which runs may be stale in the cache.
type Gate map[types.NamespacedName]bool

// Wrote does nothing, so that tests can reconcile with stale caches. The real Gate delays the next reconcile until the cache has seen the reconciler's write.
func (Gate) Wrote(types.NamespacedName, reconcile.Cache, string) {}

// Doubt marks a run's cached state as untrusted.
func (g Gate) Doubt(key types.NamespacedName) { g[key] = true }

// InDoubt reports whether a run's cached state is untrusted.
func (g Gate) InDoubt(key types.NamespacedName) bool { return g[key] }

// Clear undoes Doubt.
func (g Gate) Clear(key types.NamespacedName) { delete(g, key) }
