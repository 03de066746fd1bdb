package apiserver

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// Config configures a Server. All fields are optional.
type Config struct {
	// Interference injects latency and faults. Default: NoFaults.
	Interference Interference
	// OnExchange is called with each request and its outcome, while the server's lock is held.
	OnExchange func(Exchange)
	// OnEvent is called for each watch event that the server sends, and also when a fault ends the watch instead of sending the event.
	OnEvent func(Event, EventVerdict)
	// OnSilentWatch is called when a client closes a watch that an injected fault has stalled. It receives the time when the stall began.
	OnSilentWatch func(watch Request, since time.Time)
	// OnUnknownPath is called for a request to a path that is not modelled. The response is 404.
	OnUnknownPath func(path string)
	// OnKill is called after an injected crash has closed all of a client's connections.
	OnKill func(actor string)
	// PodLog is the log of every container.
	PodLog string
	// PageCap is the maximum page size of a paginated list. Default: 500.
	PageCap int
	// Custom lists additional custom resources.
	Custom []*Resource
	// Resources replaces the default resources, which are Millrace's kinds and the built-in kinds that Millrace uses.
	// See [BuiltIn] and [ParseCRDs].
	Resources []*Resource
	// FieldManagement enables metadata.managedFields and server-side apply. It makes every write slower.
	FieldManagement bool
	// NoAdmission accepts an object whose namespace or ServiceAccount does not exist.
	NoAdmission bool
	// NoWatchList rejects streaming lists (sendInitialEvents).
	NoWatchList bool
	// Minor is the Kubernetes minor version that /version reports. Default: 37.
	Minor int
}

// Server is an API server and its store.
type Server struct {
	cfg       Config
	resources map[string]*Resource // by Resource.Name
	routes    map[schema.GroupVersionResource]*Resource
	bodies    *bodies
	pipes     network

	inFlight inFlight

	mu        sync.Mutex
	clock     time.Duration // offset of the server's clock
	version   uint64
	uids      int
	objects   map[string]map[types.NamespacedName]*Object // has an entry for every resource
	removed   map[string]bool                             // resources whose CRD is removed
	quotas    map[quotaKey]int
	history   []change
	compacted uint64          // older resourceVersions get 410 Gone
	asked     map[Request]int // request counts, for Request.Nth
	watches   map[*watcher]bool
	changed   map[*Resource]chan struct{} // per resource, a channel that is closed to wake its watches; no entry if no watch is waiting
}

// change is one entry of the store's history.
type change struct {
	version       uint64
	before, after *Object // before is nil for a create; after is nil for a deletion
	last          *Object // for a deletion: the final state, with the deletion's resourceVersion
}

func (c change) object() *Object {
	if c.after != nil {
		return c.after
	}
	return c.last
}

// New makes a server with an empty store.
func New(cfg Config) *Server {
	if cfg.Interference == nil {
		cfg.Interference = NoFaults{}
	}
	if cfg.OnExchange == nil {
		cfg.OnExchange = func(Exchange) {}
	}
	if cfg.OnEvent == nil {
		cfg.OnEvent = func(Event, EventVerdict) {}
	}
	if cfg.OnSilentWatch == nil {
		cfg.OnSilentWatch = func(Request, time.Time) {}
	}
	if cfg.OnUnknownPath == nil {
		cfg.OnUnknownPath = func(string) {}
	}
	if cfg.OnKill == nil {
		cfg.OnKill = func(string) {}
	}
	if cfg.PageCap == 0 {
		cfg.PageCap = 500
	}
	if cfg.Minor == 0 {
		cfg.Minor = 37
	}
	s := &Server{
		cfg: cfg, resources: map[string]*Resource{}, routes: map[schema.GroupVersionResource]*Resource{}, pipes: newNetwork(),
		version: 1000, compacted: 1000,
		objects: map[string]map[types.NamespacedName]*Object{}, removed: map[string]bool{},
		asked: map[Request]int{}, watches: map[*watcher]bool{}, changed: map[*Resource]chan struct{}{},
	}
	if cfg.Resources == nil {
		cfg.Resources = resources()
	}
	for _, r := range slices.Concat(cfg.Resources, cfg.Custom) {
		s.resources[r.Name()] = r
	}
	for _, r := range s.resources {
		for _, version := range r.versions() {
			s.routes[r.GroupResource().WithVersion(version)] = r
		}
	}
	s.bodies = newBodies(s.resources)
	for name := range s.resources {
		s.objects[name] = map[types.NamespacedName]*Object{}
	}
	return s
}

// numbered sets a request's API group, and a sequence number that distinguishes it from earlier identical requests.
func (s *Server) numbered(r Request) Request {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.Nth = 0
	if resource := s.resources[r.Resource]; resource != nil {
		r.Group = resource.Group
	}
	named := r
	named.Labels = "" // count requests that differ only in label selector together, because they are logged under one name
	s.asked[named]++
	r.Nth = s.asked[named]
	return r
}

// commitLocked stores an object's new state under a new resourceVersion, or removes the object if the new state is nil.
// It returns the object to send in the watch event.
func (s *Server) commitLocked(r *Resource, key types.NamespacedName, before, after *Object) (committed *Object) {
	s.version++
	c := change{version: s.version, before: before}
	if after == nil {
		last := before.withOwnMetadata()
		last.SetResourceVersion(fmt.Sprint(s.version))
		c.last = newObject(r, last, s.version)
		delete(s.objects[r.Name()], key)
	} else {
		after.SetResourceVersion(fmt.Sprint(s.version))
		c.after = newObject(r, after.Unstructured, s.version)
		s.objects[r.Name()][key] = c.after
	}
	s.history = append(s.history, c)
	s.notifyLocked(r)
	return c.object()
}

// notifyLocked wakes the watches of one resource. Waking all watches on every Lease renewal would be slow.
func (s *Server) notifyLocked(r *Resource) {
	if changed := s.changed[r]; changed != nil {
		close(changed)
		delete(s.changed, r)
	}
}

// notifyAllLocked wakes every watch.
func (s *Server) notifyAllLocked() {
	for _, name := range s.Resources() { // sorted, for determinism
		s.notifyLocked(s.resources[name])
	}
}

// changedLocked returns a channel that is closed when the watches of a resource must check for changes.
func (s *Server) changedLocked(r *Resource) <-chan struct{} {
	if s.changed[r] == nil {
		s.changed[r] = make(chan struct{})
	}
	return s.changed[r]
}

// SetClock sets the offset of the server's clock. It affects the timestamps in objects, but no timers.
func (s *Server) SetClock(ahead time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clock = ahead
}

// Version returns the latest resourceVersion.
func (s *Server) Version() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.version
}

// Resources returns the sorted names of all resources. See [Resource.Name].
func (s *Server) Resources() []string { return slices.Sorted(maps.Keys(s.resources)) }

// Objects returns all objects of a resource, sorted by namespace and name.
func (s *Server) Objects(resource string) []*Object {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sortedLocked(resource)
}

// Object returns the current version of an object.
func (s *Server) Object(resource string, key types.NamespacedName) (*Object, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o, ok := s.objects[resource][key]
	return o, ok
}

func (s *Server) sortedLocked(resource string) []*Object {
	return sorted(s.objects[resource], "")
}

// sorted returns the objects of one or all namespaces in etcd key order. The namespace "a-b" precedes "a", because "-"
// sorts before "/".
func sorted(objects map[types.NamespacedName]*Object, namespace string) []*Object {
	all := make([]*Object, 0, len(objects))
	for key, o := range objects {
		if namespace == "" || namespace == key.Namespace {
			all = append(all, o)
		}
	}
	slices.SortFunc(all, func(a, b *Object) int {
		if x, y := a.GetNamespace(), b.GetNamespace(); x != y {
			return strings.Compare(x+"/", y+"/")
		}
		return strings.Compare(a.GetName(), b.GetName())
	})
	return all
}

// Compact discards the history. Clients that resume from an older resourceVersion must relist.
func (s *Server) Compact() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.compactLocked()
}

func (s *Server) compactLocked() {
	s.compacted = s.version
	oldest := s.version
	for f := range s.watches {
		oldest = min(oldest, f.position)
	}
	s.history = slices.DeleteFunc(s.history, func(c change) bool { return c.version <= oldest })
}

// EndWatches ends every watch, as a restart does.
func (s *Server) EndWatches(how WatchEnd) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for f := range s.watches {
		f.end = how
	}
	s.notifyAllLocked()
}

// A Backup is a snapshot of the store.
type Backup struct {
	version uint64
	objects map[string]map[types.NamespacedName]*Object
}

// Contains reports whether the object existed when the backup was taken.
func (b Backup) Contains(resource string, key types.NamespacedName) bool {
	return b.objects[resource][key] != nil
}

// Backup takes a snapshot for Restore.
func (s *Server) Backup() Backup {
	s.mu.Lock()
	defer s.mu.Unlock()
	b := Backup{s.version, map[string]map[types.NamespacedName]*Object{}}
	for resource, objects := range s.objects {
		b.objects[resource] = maps.Clone(objects)
	}
	return b
}

// Restore replaces the store with a backup, and raises the backup's resourceVersion by the given amount.
// It discards the history and ends all watches.
//
// Kubernetes recommends a bump beyond every resourceVersion that clients have seen (etcdutl snapshot restore
// --bump-revision --mark-compacted).
func (s *Server) Restore(b Backup, bump uint64) {
	s.EndWatches(Reset)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version = b.version + bump
	for resource, objects := range b.objects {
		clear(s.objects[resource])
		maps.Copy(s.objects[resource], objects)
	}
	s.history = nil
	s.compacted = s.version
	for f := range s.watches {
		f.old = true // a watch that is still sending old events must not continue with the restored history
	}
	s.notifyAllLocked()
}

// RemoveCRD deletes all objects of a resource and stops serving it until RestoreCRD is called.
func (s *Server) RemoveCRD(resource string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.resources[resource]
	for _, o := range s.sortedLocked(resource) {
		key := o.Key()
		s.seenLocked(Exchange{Actor: "apiserver", Verb: "delete", Resource: resource, Key: key,
			Code: 200, Before: o, At: time.Now(), Sent: time.Now()})
		s.commitLocked(r, key, o, nil)
	}
	s.removed[resource] = true
	for f := range s.watches {
		if f.resource == r {
			f.end = Close
		}
	}
	s.notifyLocked(r)
}

// RestoreCRD serves a resource again after RemoveCRD. The deleted objects are not restored.
func (s *Server) RestoreCRD(resource string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.removed, resource)
}

func (s *Server) seenLocked(e Exchange) { s.cfg.OnExchange(e) }
