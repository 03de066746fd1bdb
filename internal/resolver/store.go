package resolver

import (
	"container/list"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	maxStoreBytes = 32 << 20
	entryOverhead = 1 << 10
)

// A store merges identical fetches and holds their results. When it is full it evicts
// the least recently used.
type store struct {
	mu        sync.Mutex
	running   map[key]*fetch
	cached    map[key]*fetch
	completed list.List // holds *fetch, least recently used first
	bytes     int
}

// A fetch is one download. The store's mutex guards it.
type fetch struct {
	state

	key      key
	waiters  map[types.UID]func()
	expires  time.Time
	element  *list.Element
	cleanup  *time.Timer
	lifetime time.Duration // measured from the last use
}

type state struct {
	document

	err           error
	started       time.Time
	done, evicted bool
}

func newStore() *store { return &store{running: map[key]*fetch{}, cached: map[key]*fetch{}} }

// join returns the fetch for a key. If it was created, the caller must complete it.
func (s *store) join(k key) (f *fetch, created bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if f := s.cached[k]; f != nil && time.Now().Before(f.expires) {
		return f, false
	}
	if f := s.running[k]; f != nil {
		return f, false
	}
	s.running[k] = &fetch{key: k, state: state{started: time.Now()}, waiters: map[types.UID]func(){}}
	return s.running[k], true
}

// watch returns the state of f. If f is running, notify is called when it completes.
func (s *store) watch(f *fetch, run types.UID, notify func()) state {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !f.done {
		f.waiters[run] = notify
	} else if !f.evicted {
		s.completed.MoveToBack(f.element)
		f.cleanup.Reset(f.lifetime)
	}
	return f.state
}

func (s *store) isRunning(f *fetch) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !f.done
}

func (s *store) complete(f *fetch, doc document, err error, p policy) {
	s.mu.Lock()
	waiters := f.waiters
	f.document, f.err, f.done, f.waiters = doc, err, true, nil
	delete(s.running, f.key)
	if err == nil && p.ttl > 0 {
		s.cached[f.key], f.expires = f, time.Now().Add(p.ttl)
	}
	f.element = s.completed.PushBack(f)
	s.bytes += cap(f.data) + entryOverhead
	f.lifetime = p.ttl + ticketLifetime(p.timeout)
	f.cleanup = time.AfterFunc(f.lifetime, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.evict(f)
	})
	s.trim(p.maxEntries)
	s.mu.Unlock()
	for _, notify := range waiters {
		notify()
	}
}

func (s *store) trim(maxEntries int) {
	for e := s.completed.Front(); e != nil && (s.bytes > maxStoreBytes || len(s.cached) > maxEntries); {
		f, _ := e.Value.(*fetch)
		e = e.Next()
		s.uncache(f)
		if s.bytes > maxStoreBytes {
			s.evict(f)
		}
	}
}

// uncache hides f from new runs. Runs that have joined it can still read it.
func (s *store) uncache(f *fetch) {
	if s.cached[f.key] == f {
		delete(s.cached, f.key)
	}
}

func (s *store) evict(f *fetch) {
	if f.evicted {
		return
	}
	f.cleanup.Stop()
	s.uncache(f)
	s.completed.Remove(f.element)
	s.bytes -= cap(f.data) + entryOverhead
	f.document, f.evicted = document{}, true
}
