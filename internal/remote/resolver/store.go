package resolver

import (
	"container/list"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	maxStoreBytes      = 32 << 20
	entryOverheadBytes = 1 << 10
)

// A fetchStore deduplicates identical fetches and caches their results. When it is full, it evicts
// the least recently used result.
type fetchStore struct {
	mu         sync.Mutex
	running    map[hashKey]*fetch
	cached     map[hashKey]*fetch
	completed  list.List // holds *fetch, least recently used first
	totalBytes int
}

// A fetch is one download, which several runs may wait for. The fetchStore's mutex guards it.
type fetch struct {
	fetchState

	key           hashKey
	waiters       map[types.UID]func()
	cachedUntil   time.Time
	lruElement    *list.Element
	evictionTimer *time.Timer
	idleTTL       time.Duration // how long the result is kept after its last use
}

type fetchState struct {
	fetchedDocument

	err           error
	startTime     time.Time
	done, evicted bool
}

func newFetchStore() *fetchStore {
	return &fetchStore{running: map[hashKey]*fetch{}, cached: map[hashKey]*fetch{}}
}

// getOrCreate returns the fetch for a key. If created is true, the caller must call complete.
func (s *fetchStore) getOrCreate(k hashKey) (f *fetch, created bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.cached[k]; f != nil && time.Now().Before(f.cachedUntil) {
		return f, false
	}
	if f := s.running[k]; f != nil {
		return f, false
	}
	s.running[k] = &fetch{key: k, startTime: time.Now(), waiters: map[types.UID]func(){}}
	return s.running[k], true
}

// subscribe returns the state of f. If f is still running, notify is called when it completes.
func (s *fetchStore) subscribe(f *fetch, run types.UID, notify func()) fetchState {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !f.done {
		f.waiters[run] = notify
	} else if !f.evicted {
		s.completed.MoveToBack(f.lruElement)
		f.evictionTimer.Reset(f.idleTTL)
	}
	return f.fetchState
}

func (s *fetchStore) isRunning(f *fetch) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !f.done
}

func (s *fetchStore) complete(f *fetch, doc fetchedDocument, err error, p fetchPolicy) {
	s.mu.Lock()
	waiters := f.waiters
	f.fetchedDocument, f.err, f.done, f.waiters = doc, err, true, nil
	delete(s.running, f.key)
	if err == nil && p.cacheTTL > 0 {
		s.cached[f.key], f.cachedUntil = f, time.Now().Add(p.cacheTTL)
	}
	f.lruElement = s.completed.PushBack(f)
	s.totalBytes += cap(f.data) + entryOverheadBytes
	f.idleTTL = p.cacheTTL + runStateLifetime(p.resolutionTimeout)
	f.evictionTimer = time.AfterFunc(f.idleTTL, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.evict(f)
	})
	s.enforceLimits(p.maxCacheEntries)
	s.mu.Unlock()
	for _, notify := range waiters {
		notify()
	}
}

func (s *fetchStore) enforceLimits(maxEntries int) {
	for e := s.completed.Front(); e != nil && (s.totalBytes > maxStoreBytes || len(s.cached) > maxEntries); {
		f, _ := e.Value.(*fetch)
		e = e.Next()
		s.uncache(f)
		if s.totalBytes > maxStoreBytes {
			s.evict(f)
		}
	}
}

// uncache removes f from the cache, so new runs do not find it. Runs that hold f can still read it.
func (s *fetchStore) uncache(f *fetch) {
	if s.cached[f.key] == f {
		delete(s.cached, f.key)
	}
}

func (s *fetchStore) evict(f *fetch) {
	if f.evicted {
		return
	}
	f.evictionTimer.Stop()
	s.uncache(f)
	s.completed.Remove(f.lruElement)
	s.totalBytes -= cap(f.data) + entryOverheadBytes
	f.fetchedDocument, f.evicted = fetchedDocument{}, true
}
