package indexer

import (
	"container/list"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

const defaultDecodedBytes = 1 << 20

// recentReads is an LRU cache of decoded objects, by Go type and key. Writes to the Indexer do not
// update it, so a value may belong to an older version of its object. Reader.Get checks for that.
type recentReads struct {
	mu              sync.Mutex
	byType          map[reflect.Type]map[types.NamespacedName]*list.Element
	order           list.List // of *recentRead, newest first
	bytes, maxBytes int       // as estimated by decodedSize
	scans           scanDetector
}

func newRecentReads() recentReads {
	return recentReads{byType: map[reflect.Type]map[types.NamespacedName]*list.Element{}, maxBytes: defaultDecodedBytes}
}

// scanDetector detects a scan, in which a reader goes through many objects and reads each only once. During
// a scan, recentReads keeps few decoded values, because each would cost a copy and never be reused.
type scanDetector struct {
	score  int // rises when an evicted value was never reused, and falls when it was
	misses int
}

const (
	scanScore       = 8  // reads count as a scan while the score is at least this
	keepEveryInScan = 16 // during a scan, every 16th value is still kept, to detect the end of the scan
)

func (d *scanDetector) recordEviction(wasReused bool) {
	if wasReused {
		d.score = max(d.score-1, 0)
	} else {
		d.score = min(d.score+1, 2*scanScore)
	}
}

// recordMiss counts a read that found no kept value, and reports whether its value is worth keeping.
func (d *scanDetector) recordMiss() (keep bool) {
	d.misses++
	return d.score < scanScore || d.misses%keepEveryInScan == 0
}

type recentRead struct {
	goType  reflect.Type
	key     types.NamespacedName
	size    int
	reused  bool // the object was read again while its value was kept
	decoded any  // a *wire.Decoded of goType
}

// decodedSize estimates the memory that o takes when decoded. The factors were measured with the benchmark.
func decodedSize(o *wire.Object) int {
	if o.Format() == wire.Protobuf {
		return 4 * o.Size()
	}
	return 2 * o.Size()
}

// KeepDecoded limits the estimated memory of the decoded values that [Reader.Get] keeps. The default
// is 1 MiB, and 0 keeps none. For the least CPU, allow four times the Size of the objects in active use.
func (x *Indexer) KeepDecoded(maxBytes int) {
	x.recent.mu.Lock()
	defer x.recent.mu.Unlock()
	x.recent.maxBytes = max(maxBytes, 0)
	x.recent.evictLocked()
}

// get returns the kept value, or nil. keep reports whether the caller should store a newly decoded value by calling put.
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

// forgetDecodedUnless frees all decoded values, except those of uncompressed objects for which live returns true.
func (x *Indexer) forgetDecodedUnless(live func(*wire.Object) bool) {
	for _, key := range x.recent.keys() {
		if ref, _ := x.lookup(key); ref.stored.uncompressed == nil || !live(ref.stored.uncompressed) {
			x.recent.forget(key)
		}
	}
}
