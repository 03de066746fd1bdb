package indexer

import (
	"container/list"
	"reflect"
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

const defaultDecodedBytes = 1 << 20

// recentReads holds the decoded values of the most recently read objects, per Go type. A value may
// be of any version of its object, so a reader must compare versions, and an update need not touch it.
type recentReads struct {
	mu              sync.Mutex
	byType          map[reflect.Type]map[types.NamespacedName]*list.Element
	order           list.List // of *recentRead, newest first
	bytes, maxBytes int       // the Size of the objects
}

type recentRead struct {
	goType  reflect.Type
	key     types.NamespacedName
	size    int
	decoded any // a *wire.Decoded of goType
}

// KeepDecoded limits the objects whose decoded values [Reader.Get] keeps to a total Size of maxBytes.
// The values take two to four times as much memory. The default is 1 MiB, and 0 keeps none.
func (x *Indexer) KeepDecoded(maxBytes int) {
	x.recent.mu.Lock()
	defer x.recent.mu.Unlock()
	x.recent.maxBytes = max(maxBytes, 0)
	x.recent.evictLocked()
}

func (r *recentReads) get(t reflect.Type, key types.NamespacedName) any {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := r.byType[t][key]
	if e == nil {
		return nil
	}
	r.order.MoveToFront(e)
	return readAt(e).decoded
}

func (r *recentReads) put(t reflect.Type, o *wire.Object, decoded any) {
	read := &recentRead{t, o.Key(), o.Size(), decoded}
	r.mu.Lock()
	defer r.mu.Unlock()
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
