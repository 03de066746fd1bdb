package indexer

import (
	"container/list"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

const (
	defaultDecodedBytes = 1 << 20
	// Keeping a value costs a copy. Once wastedLimit more values were evicted unused than used, as in
	// a scan of many objects, only one in sampleEvery new values is kept.
	wastedLimit, sampleEvery = 8, 16
)

// recentReads holds the decoded values of the most recently read objects, per Go type. A value may
// be of any version of its object, so a reader must compare versions, and an update need not touch it.
type recentReads struct {
	mu              sync.Mutex
	byType          map[reflect.Type]map[types.NamespacedName]*list.Element
	order           list.List // of *recentRead, newest first
	bytes, maxBytes int       // by decodedSize
	wasted, misses  int
}

type recentRead struct {
	goType  reflect.Type
	key     types.NamespacedName
	size    int
	reused  bool
	decoded any // a *wire.Decoded of goType
}

// decodedSize estimates the memory of a decoded value, from the heap-plain rows of the benchmark.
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

// get returns the kept value, or nil, and whether a newly decoded value is worth keeping.
func (r *recentReads) get(t reflect.Type, key types.NamespacedName) (decoded any, keep bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.byType[t][key]
	if e == nil {
		r.misses++
		return nil, r.maxBytes > 0 && (r.wasted < wastedLimit || r.misses%sampleEvery == 0 || r.bytes < r.maxBytes/2)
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
		if readAt(r.order.Back()).reused {
			r.wasted = max(r.wasted-1, 0)
		} else {
			r.wasted = min(r.wasted+1, 2*wastedLimit)
		}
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

// forgetDecodedUnless frees the decoded value of each object that is gone, compressed or not live.
func (x *Indexer) forgetDecodedUnless(live func(*wire.Object) bool) {
	for _, key := range x.recent.keys() {
		if ref, _ := x.lookup(key); ref.stored.uncompressed == nil || !live(ref.stored.uncompressed) {
			x.recent.forget(key)
		}
	}
}
