package indexer

import (
	"container/list"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

const defaultDecodedBytes = 1 << 20

// recentReads is an LRU cache of decoded objects, by Go type and key. It is not updated when an object
// changes, so a decoded value may be stale. Reader.Get detects stale values.
type recentReads struct {
	mu              sync.Mutex
	byType          map[reflect.Type]map[types.NamespacedName]*list.Element
	order           list.List // holds *recentRead values, most recently used first
	bytes, maxBytes int       // the current size and the size limit of the decoded values, as estimated by decodedSize
	scans           scanDetector
}

func newRecentReads() recentReads {
	return recentReads{byType: map[reflect.Type]map[types.NamespacedName]*list.Element{}, maxBytes: defaultDecodedBytes}
}

// scanDetector detects a scan, in which a caller reads many objects once each. During a scan, recentReads skips caching
// most values, because caching costs a copy and they would not be read again.
type scanDetector struct {
	score  int // each eviction adds 1 if the evicted value never had a cache hit, and subtracts 1 otherwise
	misses int
}

const (
	scanScore       = 8  // scanDetector reports a scan while its score is at least this high
	keepEveryInScan = 16 // during a scan, every 16th decoded value is still cached, to detect the end of the scan
)

func (d *scanDetector) recordEviction(wasReused bool) {
	if wasReused {
		d.score = max(d.score-1, 0)
	} else {
		d.score = min(d.score+1, 2*scanScore)
	}
}

// recordMiss counts a cache miss, and reports whether the value that the caller is about to decode is worth caching.
func (d *scanDetector) recordMiss() (keep bool) {
	d.misses++
	return d.score < scanScore || d.misses%keepEveryInScan == 0
}

type recentRead struct {
	goType  reflect.Type
	key     types.NamespacedName
	size    int
	reused  bool // true if this entry has had a cache hit
	decoded any  // a *wire.Decoded[T], where T is goType
}

// decodedSize estimates how many bytes o takes when decoded. The multipliers come from benchmark measurements.
func decodedSize(o *wire.Object) int {
	if o.Format() == wire.Protobuf {
		return 4 * o.Size()
	}
	return 2 * o.Size()
}

// KeepDecoded sets the memory limit for the decoded objects that [Reader.Get] caches. The default is 1 MiB, and 0 disables that cache.
// Sizes are estimates. To minimize CPU use, add up [wire.Object.Size] for the objects that are read often, and set the limit to four times that sum.
func (x *Indexer) KeepDecoded(maxBytes int) {
	x.recent.mu.Lock()
	defer x.recent.mu.Unlock()
	x.recent.maxBytes = max(maxBytes, 0)
	x.recent.evictLocked()
}

// get returns the cached decoded value for a type and key, or nil. If the result keep is true, the caller should call put to cache what it decodes.
func (r *recentReads) get(t reflect.Type, key types.NamespacedName) (decoded any, keep bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.byType[t][key]
	if e == nil {
		worthKeeping, hasRoom := r.scans.recordMiss(), r.bytes < r.maxBytes/2
		return nil, r.maxBytes > 0 && (worthKeeping || hasRoom)
	}
	r.order.MoveToFront(e)
	readAt(e).reused = true
	return readAt(e).decoded, true
}

func (r *recentReads) put(t reflect.Type, o *wire.Object, decoded any) {
	read := &recentRead{t, o.Key(), decodedSize(o), false, decoded}
	r.mu.Lock()
	defer r.mu.Unlock()
	read.reused = r.byType[t][read.key] != nil
	if r.removeLocked(r.byType[t][read.key]); read.size > r.maxBytes {
		return
	}
	if r.byType[t] == nil {
		r.byType[t] = map[types.NamespacedName]*list.Element{}
	}
	r.byType[t][read.key] = r.order.PushFront(read)
	r.bytes += read.size
	r.evictLocked()
}

func (r *recentReads) forget(key types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, byKey := range r.byType {
		r.removeLocked(byKey[key])
	}
}

func (r *recentReads) keys() (keys []types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for e := r.order.Front(); e != nil; e = e.Next() {
		keys = append(keys, readAt(e).key)
	}
	return keys
}

func (r *recentReads) evictLocked() {
	for r.bytes > r.maxBytes {
		r.scans.recordEviction(readAt(r.order.Back()).reused)
		r.removeLocked(r.order.Back())
	}
}

func (r *recentReads) removeLocked(e *list.Element) {
	if e != nil {
		read := readAt(e)
		r.order.Remove(e)
		delete(r.byType[read.goType], read.key)
		r.bytes -= read.size
	}
}

func readAt(e *list.Element) *recentRead {
	read, _ := e.Value.(*recentRead)
	return read
}

// forgetDecodedUnless drops each object's cached decoded values, unless the object is stored uncompressed and live(object) is true.
func (x *Indexer) forgetDecodedUnless(live func(*wire.Object) bool) {
	for _, key := range x.recent.keys() {
		if ref, _ := x.lookup(key); ref.stored.uncompressed == nil || !live(ref.stored.uncompressed) {
			x.recent.forget(key)
		}
	}
}
