package workqueue

const (
	// maxCachedIdle is how many entries of idle keys are kept, so that enqueuing such a key again
	// does not allocate. It covers all objects of most controllers and takes about 500 KB.
	maxCachedIdle = 4096
	// maxFreeListSize limits how many spare entries, cause nodes and activeReconciles are kept for reuse.
	// Together they take about 200 KB.
	maxFreeListSize = 512
)

// idleCache keeps the entries of keys that are neither queued nor being processed, oldest first. If a key has failed, its entry preserves
// the failure count, so that its next backoff is longer. The other entries are kept only to save an allocation in Add.
type idleCache[K comparable] struct{ withoutFailures, withFailures entryList[K] }

func (c *idleCache[K]) listFor(e *keyEntry[K]) *entryList[K] {
	if e.failures > 0 {
		return &c.withFailures
	}
	return &c.withoutFailures
}

func (c *idleCache[K]) push(e *keyEntry[K])   { c.listFor(e).push(e) }
func (c *idleCache[K]) remove(e *keyEntry[K]) { c.listFor(e).remove(e) }

// getOrCreateEntryLocked returns the entry of key, creating an idle entry if there is none.
func (q *Queue[K]) getOrCreateEntryLocked(key K, hash uint32) *keyEntry[K] {
	if e := q.entries.find(key, hash); e != nil {
		return e
	}
	e := q.newEntryLocked(q.cfg.Namespace(key))
	e.key, e.keyHash = key, hash
	q.entries.insert(e)
	q.idle.push(e)
	return e
}

// newEntryLocked returns an empty entry. If the idle cache is full, it reuses the oldest idle
// entry.
func (q *Queue[K]) newEntryLocked(namespace string) *keyEntry[K] {
	if q.idle.withoutFailures.size <= maxCachedIdle {
		return &keyEntry[K]{namespaceQueues: q.ready.retainNamespace(namespace)}
	}
	e := q.idle.withoutFailures.head
	q.idle.remove(e)
	q.entries.remove(e)
	ns := e.namespaceQueues
	if ns.name != namespace {
		q.ready.releaseNamespace(ns)
		ns = q.ready.retainNamespace(namespace)
	}
	*e = keyEntry[K]{namespaceQueues: ns}
	return e
}

// trimIdleLocked evicts the oldest idle entries until both idle lists are within their limits.
func (q *Queue[K]) trimIdleLocked() {
	for q.idle.withoutFailures.size > maxCachedIdle+maxFreeListSize {
		q.evictIdleEntryLocked(q.idle.withoutFailures.head)
	}
	for q.idle.withFailures.size > q.cfg.MaxRemembered {
		q.evictIdleEntryLocked(q.idle.withFailures.head)
	}
}

func (q *Queue[K]) evictIdleEntryLocked(e *keyEntry[K]) {
	q.idle.remove(e)
	q.entries.remove(e)
	q.ready.releaseNamespace(e.namespaceQueues)
}
