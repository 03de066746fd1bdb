package crcache

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
)

// An object refers to one version of an object, which is either in a snapshot of the store or held directly. It may be empty.
type object struct {
	stored indexer.Glance
	version
}

func (o object) exists() bool { return o != object{} }

func (o object) key() types.NamespacedName {
	if o.bytes != nil {
		return o.bytes.Key()
	}
	return o.stored.Key()
}

// load returns o decoded. If shared is false, the value was decoded just now, and nothing else refers to it.
func (i *informer) load(o object) (v version, shared bool, err error) {
	if o.value != nil {
		return o.version, true, nil
	}
	if o.bytes == nil {
		if v, ok := i.decoded.get(o.stored); ok {
			return v, true, nil
		}
		o.bytes = o.stored.Peek()
	}
	v, err = i.decode(o.bytes, version{})
	return v, false, err
}

// decodedCache keeps recently used objects decoded. It has two generations: using an object moves it to the current one,
// and age drops the previous one.
type decodedCache struct {
	maxBytes int

	mu                sync.Mutex
	current, previous map[types.NamespacedName]version
	currentBytes      int
}

// get returns the decoded form of exactly the version g.
func (c *decodedCache) get(g indexer.Glance) (version, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, isCurrent := c.current[g.Key()]
	if !isCurrent {
		v = c.previous[g.Key()]
	}
	if v.bytes == nil || v.bytes.ResourceVersion() != g.ResourceVersion() || v.bytes.UID() != g.UID() {
		return version{}, false
	}
	if !isCurrent {
		c.putLocked(v)
	}
	return v, true
}

func (c *decodedCache) put(v version) {
	if v.bytes.ResourceVersion() == "" { // a transform has removed it, so get could not tell the versions apart
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.putLocked(v)
}

func (c *decodedCache) putLocked(v version) {
	c.forgetLocked(v.bytes.Key())
	size := decodedSize(v.bytes.Size())
	if size > c.maxBytes/2 {
		return
	}
	if c.current == nil || c.currentBytes+size > c.maxBytes/2 {
		c.ageLocked()
	}
	c.current[v.bytes.Key()] = v
	c.currentBytes += size
}

func (c *decodedCache) forget(key types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.forgetLocked(key)
}

func (c *decodedCache) forgetLocked(key types.NamespacedName) {
	if old, ok := c.current[key]; ok {
		c.currentBytes -= decodedSize(old.bytes.Size())
	}
	delete(c.current, key)
	delete(c.previous, key)
}

func (c *decodedCache) age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ageLocked()
}

func (c *decodedCache) ageLocked() {
	c.previous, c.current, c.currentBytes = c.current, map[types.NamespacedName]version{}, 0
}

// decodedSize estimates the memory of an object's bytes and struct together.
func decodedSize(encoded int) int { return 4 * encoded }
