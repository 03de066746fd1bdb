package workqueue

// entryList is a doubly linked list. Its links are fields of the entries, so moving an entry does not allocate.
type entryList[K comparable] struct {
	head, tail *keyEntry[K]
	size       int
}

func (l *entryList[K]) push(e *keyEntry[K]) {
	e.prev, e.next = l.tail, nil
	if l.tail == nil {
		l.head = e
	} else {
		l.tail.next = e
	}
	l.tail = e
	l.size++
}

func (l *entryList[K]) remove(e *keyEntry[K]) {
	if e.prev == nil {
		l.head = e.next
	} else {
		e.prev.next = e.next
	}
	if e.next == nil {
		l.tail = e.prev
	} else {
		e.next.prev = e.prev
	}
	e.prev, e.next = nil, nil
	l.size--
}
