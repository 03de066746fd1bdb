package main

import (
	"maps"
	"sync"
)

// A Cache has no mutex of its own.
type Cache struct{ objects sync.Map }

func NewCache() *Cache { return &Cache{} }

func (c *Cache) Apply(d Delta) Object {
	var previous any
	if d.Deleted {
		previous, _ = c.objects.LoadAndDelete(Key(d.Object))
	} else {
		previous, _ = c.objects.Swap(Key(d.Object), d.Object)
	}
	old, _ := previous.(Object)
	return old
}

func (c *Cache) Get(key string) Object {
	value, _ := c.objects.Load(key)
	object, _ := value.(Object)
	return object
}

func (c *Cache) Snapshot() map[string]Object {
	all := map[string]Object{}
	for key, object := range c.objects.Range {
		all[key.(string)] = object.(Object)
	}
	return all
}

// Diff omits unchanged objects, and reports missing ones last.
func Diff(known map[string]Object, listed []Object) (deltas []Delta) {
	missing := maps.Clone(known)
	for _, object := range listed {
		last := known[Key(object)]
		delete(missing, Key(object))
		if last != nil && last.GetUID() != object.GetUID() {
			deltas = append(deltas, Delta{Object: last, Deleted: true, Tombstone: true})
		}
		if last == nil || last.GetResourceVersion() != object.GetResourceVersion() {
			deltas = append(deltas, Delta{Object: object})
		}
	}
	for _, last := range missing {
		deltas = append(deltas, Delta{Object: last, Deleted: true, Tombstone: true})
	}
	return deltas
}
