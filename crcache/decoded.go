package crcache

import (
	"cmp"
	"sync"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// By default, one in decodedShare objects stays decoded, within these limits. An object that hardly compresses then takes
// three times the stock cache's memory: compressed, uncompressed and decoded. The share keeps the total below 1.2 times.
const (
	decodedShare    = 12
	minDecodedBytes = 256 << 10
	maxDecodedBytes = 32 << 20
)

// decodedCache keeps recently used objects of the store decoded. It has two generations: using an object moves it to the
// current one, and age drops the previous one. All sizes are sums of object.decodedSize.
type decodedCache struct {
	maxBytes int // 0 selects the default

	mu                sync.Mutex
	current, previous map[types.NamespacedName]object
	currentBytes      int
	storeBytes        int // the size of the whole store
}

// get returns the value of exactly the stored version o, or nil.
func (c *decodedCache) get(o object) client.Object {
	c.mu.Lock()
	defer c.mu.Unlock()
	found, isCurrent := c.current[o.key()]
	if !isCurrent {
		found = c.previous[o.key()]
	}
	if found.stored != o.stored { // a transform may change the resourceVersion, so that does not identify a version
		return nil
	}
	if !isCurrent {
		c.putLocked(found)
	}
	return found.value
}

func (c *decodedCache) put(o object) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.putLocked(o)
}

// replace records a change of the store. Either version may be empty or pinned.
func (c *decodedCache) replace(key types.NamespacedName, old, next object) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.storeBytes += next.decodedSize() - old.decodedSize()
	if next.isStored() && next.value != nil {
		c.putLocked(next)
	} else {
		c.forgetLocked(key)
	}
}

// fits reports whether objects of this total size can stay decoded together.
func (c *decodedCache) fits(size int) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.fitsLocked(size)
}

func (c *decodedCache) fitsLocked(size int) bool {
	return size <= cmp.Or(c.maxBytes, min(max(c.storeBytes/decodedShare, minDecodedBytes), maxDecodedBytes))/2
}

func (c *decodedCache) putLocked(o object) {
	c.forgetLocked(o.key())
	size := o.decodedSize()
	if !c.fitsLocked(size) {
		return
	}
	if c.current == nil || !c.fitsLocked(c.currentBytes+size) {
		c.ageLocked()
	}
	c.current[o.key()] = o
	c.currentBytes += size
}

func (c *decodedCache) forgetLocked(key types.NamespacedName) {
	c.currentBytes -= c.current[key].decodedSize()
	delete(c.current, key)
	delete(c.previous, key)
}

func (c *decodedCache) age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ageLocked()
}

func (c *decodedCache) ageLocked() {
	c.previous, c.current, c.currentBytes = c.current, map[types.NamespacedName]object{}, 0
}
