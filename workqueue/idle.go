package workqueue

const (
	// maxCachedIdle is how many idle entries are cached so that a returning key does not
	// allocate. It covers all objects of most controllers and takes about 500 KB.
	maxCachedIdle = 4096
	// maxPooled limits how many spare entries, cause nodes and activeReconciles are kept for reuse.
	// Together they take about 200 KB.
	maxPooled = 512
)

// entryLocked returns the entry of key, creating an idle entry if there is none.
func (q *Queue[K]) entryLocked(key K, hash uint32) *entry[K] {
	if e := q.entries.find(key, hash); e != nil {
		return e
	}
	e := q.newEntryLocked(q.cfg.Namespace(key))
	e.key, e.hash = key, hash
	q.entries.insert(e)
	q.idle.push(e)
	return e
}

// newEntryLocked returns an empty entry. If the idle cache is full, it reuses the oldest.
func (q *Queue[K]) newEntryLocked(namespace string) *entry[K] {
	if q.idle.size <= maxCachedIdle {
		return &entry[K]{namespace: q.ready.retainNamespace(namespace)}
	}
	e := q.idle.head
	q.idle.remove(e)
	q.entries.remove(e)
	ns := e.namespace
	if ns.name != namespace {
		q.ready.releaseNamespace(ns)
		ns = q.ready.retainNamespace(namespace)
	}
	*e = entry[K]{namespace: ns}
	return e
}

func (q *Queue[K]) idleList(e *entry[K]) *list[K] {
	if e.failures > 0 {
		return &q.idleFailed
	}
	return &q.idle
}

// trimIdleLocked evicts the oldest idle entries until both idle lists are within their limits.
func (q *Queue[K]) trimIdleLocked() {
	for q.idle.size > maxCachedIdle+maxPooled {
		q.evictLocked(q.idle.head)
	}
	for q.idleFailed.size > q.cfg.MaxRemembered {
		q.evictLocked(q.idleFailed.head)
	}
}

func (q *Queue[K]) evictLocked(e *entry[K]) {
	q.idleList(e).remove(e)
	q.entries.remove(e)
	q.ready.releaseNamespace(e.namespace)
}
