package main

// A Cache holds the latest known state of each object, by Key. It is safe for concurrent use.
type Cache struct {
	// Add your fields here.
}

// NewCache returns an empty cache.
func NewCache() *Cache {
	return &Cache{}
}

// Apply stores or removes the delta's object. It returns what the cache held for that key before, or nil.
func (c *Cache) Apply(d Delta) Object {
	return nil
}

// Get returns the object with the given key, or nil.
func (c *Cache) Get(key string) Object {
	return nil
}

// Snapshot returns the objects by key, in a map that later changes to the cache do not affect.
func (c *Cache) Snapshot() map[string]Object {
	return nil
}

// Diff returns the deltas that turn the known objects into the listed ones, when they are applied in order.
//
//   - An object that no longer exists gets a tombstone: a deletion that holds its last known state.
//   - An object that was deleted and recreated has a new UID. It gets a tombstone, and then a delta for the new object.
//   - You may omit an object whose resourceVersion has not changed.
func Diff(known map[string]Object, listed []Object) []Delta {
	return nil
}
