package inspect

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
	"millrace/wire"
)

// Inspector collects the state of all informers and controllers in a process. It is safe for
// concurrent use.
type Inspector struct {
	version           string
	isLeader          func() bool
	ownedHashFraction func() float64 // nil if sharding is disabled

	mu          sync.Mutex
	resources   []*Resource
	controllers []*Controller
}

// New returns an empty Inspector. version is the program's version, and leads reports whether this
// replica is the leader.
func New(version string, leads func() bool) *Inspector {
	return &Inspector{version: version, isLeader: leads}
}

// Shared enables reporting of this replica's shard in snapshots. The share callback returns the
// fraction of the namespace hash space that this replica owns, from 0 to 1. Call Shared before
// serving Handler.
func (i *Inspector) Shared(share func() float64) { i.ownedHashFraction = share }

// Controller registers a controller whose keys refer to the given resource. It replaces any
// controller with the same name.
func (i *Inspector) Controller(name, resource string) *Controller {
	c := newController(name, resource)
	i.mu.Lock()
	defer i.mu.Unlock()
	if index := slices.IndexFunc(i.controllers, func(c *Controller) bool { return c.name == name }); index >= 0 {
		i.controllers[index] = c
	} else {
		i.controllers = append(i.controllers, c)
	}
	return c
}

// Resource registers the informer for a resource. It replaces any informer with the same name.
func (i *Inspector) Resource(name string) *Resource {
	r := &Resource{name: name}
	i.mu.Lock()
	defer i.mu.Unlock()
	if index := slices.IndexFunc(i.resources, func(r *Resource) bool { return r.name == name }); index >= 0 {
		i.resources[index] = r
	} else {
		i.resources = append(i.resources, r)
	}
	return r
}

func (i *Inspector) resourcesAndControllers() ([]*Resource, []*Controller) {
	i.mu.Lock()
	defer i.mu.Unlock()
	resources := slices.Clone(i.resources)
	slices.SortStableFunc(resources, func(a, b *Resource) int { return cmp.Compare(a.displayOrder(), b.displayOrder()) })
	return resources, slices.Clone(i.controllers)
}

func (i *Inspector) findController(name string) (*Controller, bool) {
	_, controllers := i.resourcesAndControllers()
	index := slices.IndexFunc(controllers, func(c *Controller) bool { return c.name == name })
	if index < 0 {
		return nil, false
	}
	return controllers[index], true
}

func (i *Inspector) findResource(name string) (*Resource, bool) {
	resources, _ := i.resourcesAndControllers()
	index := slices.IndexFunc(resources, func(r *Resource) bool { return r.name == name && r.stages.Load() != nil })
	if index < 0 {
		return nil, false
	}
	return resources[index], true
}

// controllerNames returns the controllers' names in sorted order.
func (i *Inspector) controllerNames() []string {
	_, controllers := i.resourcesAndControllers()
	slices.SortFunc(controllers, func(a, b *Controller) int { return cmp.Compare(a.name, b.name) })
	names := make([]string, len(controllers))
	for n, c := range controllers {
		names[n] = c.name
	}
	return names
}

// Resource observes one informer pipeline, from the reflector to the store.
type Resource struct {
	name   string
	stages atomic.Pointer[informerStages]

	addedEvents, modifiedEvents, deletedEvents, bookmarkEvents, otherEvents atomic.Uint64
	listCount                                                               atomic.Uint64
	lastFailure                                                             atomic.Pointer[reflectorFailure]
}

// displayOrder returns 0 for an informer of a whole resource, and 1 for an informer of a single
// object. The latter is named "resource/object".
func (r *Resource) displayOrder() int { return strings.Count(r.name, "/") }

type informerStages struct {
	reflector *reflector.Reflector
	fifo      *fifo.FIFO
	store     *indexer.Indexer
}

// reflectorFailure is the reflector's last failed request and the time of its retry.
type reflectorFailure struct {
	reflector.Failure
	retryAt time.Time
}

// Source returns the given reflector hooks with hooks added that record events, lists and failures.
func (r *Resource) Source(trace reflector.Trace) reflector.Trace {
	return trace.Then(reflector.Trace{
		Event:  func(e wire.EventType) { r.eventCounter(e).Add(1) },
		Listed: func(reflector.List) { r.listCount.Add(1) },
		Failed: func(f reflector.Failure) { r.lastFailure.Store(&reflectorFailure{f, time.Now().Add(f.Wait)}) },
	})
}

func (r *Resource) eventCounter(e wire.EventType) *atomic.Uint64 {
	switch e {
	case wire.Added:
		return &r.addedEvents
	case wire.Modified:
		return &r.modifiedEvents
	case wire.Deleted:
		return &r.deletedEvents
	case wire.Bookmark:
		return &r.bookmarkEvents
	default:
		return &r.otherEvents
	}
}

// Attach sets the stages whose current state appears in snapshots and reports.
func (r *Resource) Attach(source *reflector.Reflector, f *fifo.FIFO, store *indexer.Indexer) {
	r.stages.Store(&informerStages{source, f, store})
}
