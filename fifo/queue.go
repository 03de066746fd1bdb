package fifo

import "k8s.io/apimachinery/pkg/types"

// entry is one object in the queue.
type entry struct {
	Entry
	before   string // received when its first delta came: what is older than this entry ends there
	sequence uint64
	next     *entry
	room     [1]Delta // most entries have one delta; this saves them an allocation
}

// entryLocked is the entry of an object, a new one at the end of the queue if
// none waits.
func (f *FIFO) entryLocked(key types.NamespacedName) *entry {
	e := f.items[key]
	if e == nil {
		e = f.pushLocked(key)
		f.items[key] = e
	}
	return e
}

// pushLocked puts a new entry at the end of the queue.
func (f *FIFO) pushLocked(key types.NamespacedName) *entry {
	f.sequence++
	e := &entry{before: f.received, sequence: f.sequence}
	e.Key = key
	e.Deltas = e.room[:0]
	if f.tail == nil {
		f.head = e
	} else {
		f.tail.next = e
	}
	f.tail = e
	f.notify()
	return e
}

func (f *FIFO) shiftLocked() *entry {
	e := f.head
	if f.head = e.next; f.head == nil {
		f.tail = nil
	}
	e.next, f.working = nil, e
	e.ResourceVersion = f.publishLocked()
	f.forgetLocked(e.Key)
	offer(f.room)
	return e
}

// manyItems is from where on the table of what waits is made anew once it is
// empty: a map keeps the size of its best day, and the first list is such a
// day.
const manyItems = 1024

func (f *FIFO) forgetLocked(key types.NamespacedName) {
	f.most = max(f.most, len(f.items))
	delete(f.items, key)
	if len(f.items) == 0 && f.most > manyItems {
		f.items, f.most = map[types.NamespacedName]*entry{}, 0
	}
}

// notify wakes the consumer, if it waits.
func (f *FIFO) notify() { offer(f.wake) }

func offer(token chan struct{}) {
	select {
	case token <- struct{}{}:
	default: // it has one already
	}
}
