package ch2

import (
	"maps"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// A DeltaType says how an object changed.
type DeltaType string

const (
	Added    DeltaType = "Added"
	Updated  DeltaType = "Updated"
	Deleted  DeltaType = "Deleted"
	Replaced DeltaType = "Replaced" // a list contained the object, changed or not
)

// A Delta is one change to one object.
type Delta struct {
	Type      DeltaType
	Object    metav1.Object
	Tombstone bool // the deletion was inferred, so Object may be out of date
}

func (d Delta) String() string {
	if d.Tombstone {
		return "Deleted " + d.Object.GetName() + " (tombstone)"
	}
	return string(d.Type) + " " + d.Object.GetName()
}

// Diff returns the deltas that turn the known objects into the listed ones.
func Diff(known, listed map[string]metav1.Object) []Delta {
	var deltas []Delta
	for _, key := range slices.Sorted(maps.Keys(known)) {
		if listed[key] == nil {
			deltas = append(deltas, Delta{Type: Deleted, Object: known[key], Tombstone: true})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(listed)) {
		deltas = append(deltas, Delta{Type: Replaced, Object: listed[key]})
	}
	return deltas
}

// An Indexer is the cache. It has one writer and many readers.
type Indexer struct {
	mu      sync.RWMutex
	objects map[string]metav1.Object
	handler func(Delta)
}

// NewIndexer returns an empty cache that calls handler after each change.
func NewIndexer(handler func(Delta)) *Indexer {
	return &Indexer{objects: map[string]metav1.Object{}, handler: handler}
}

// Apply updates the cache first, so that the handler finds the change in it.
func (x *Indexer) Apply(d Delta) {
	x.mu.Lock()
	if d.Type == Deleted {
		delete(x.objects, d.Object.GetName())
	} else {
		x.objects[d.Object.GetName()] = d.Object
	}
	x.mu.Unlock()
	x.handler(d)
}

// Replace makes the cache equal to a list.
func (x *Indexer) Replace(listed map[string]metav1.Object) {
	for _, d := range Diff(x.List(), listed) {
		x.Apply(d)
	}
}

// Get returns a cached object or nil. The object is shared, so do not modify it.
func (x *Indexer) Get(key string) metav1.Object {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.objects[key]
}

// List returns the cached objects by key.
func (x *Indexer) List() map[string]metav1.Object {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return maps.Clone(x.objects)
}
