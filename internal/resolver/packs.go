package resolver

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"millrace/internal/egress"
	"millrace/internal/resolver/git"
)

const (
	packRetention     = time.Minute // measured from the last use
	maxIdlePacks      = 64
	maxDiskBytes      = 8 << 30 // one namespace may use half
	maxIndexedObjects = 500_000 // counts all packs that are not being read
)

// A packStore keeps git packs in temporary files, so that one download serves many
// files. It removes idle packs when they expire or when it needs their space.
type packStore struct {
	maxBytes int64

	mu      sync.Mutex
	packs   map[key]*storedPack
	bytes   int64
	used    map[string]int64 // bytes by namespace
	indexed int
}

// A storedPack is the download of one commit.
type storedPack struct {
	store     *packStore
	key       key
	namespace string

	lock    *semaphore.Weighted // held to download or read the pack
	file    *os.File
	content atomic.Pointer[git.Pack] // nil until the download is complete

	// The store's mutex guards these.
	users, indexed int
	bytes          int64
	lastUse        time.Time
	cleanup        *time.Timer
}

func newPackStore() *packStore {
	return &packStore{maxBytes: maxDiskBytes, packs: map[key]*storedPack{}, used: map[string]int64{}}
}

// find returns a downloaded pack, which the caller must release, or nil.
func (s *packStore) find(k key) *storedPack {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.packs[k]
	if p == nil || p.content.Load() == nil {
		return nil
	}
	p.users++
	return p
}

// load returns a pack, which the caller must release. It calls fetch unless the pack is
// stored or another caller completes the download first.
func (s *packStore) load(ctx context.Context, k key, namespace string, fetch func(context.Context, git.Spool) (*git.Pack, error)) (*storedPack, error) {
	s.mu.Lock()
	p := s.packs[k]
	if p == nil {
		p = &storedPack{store: s, key: k, namespace: namespace, lock: semaphore.NewWeighted(1)}
		s.packs[k] = p
	}
	p.users++
	s.mu.Unlock()
	defer s.release(p)
	if p.content.Load() == nil {
		if err := p.download(ctx, fetch); err != nil {
			return nil, err
		}
	}
	return s.find(k), nil
}

func (p *storedPack) download(ctx context.Context, fetch func(context.Context, git.Spool) (*git.Pack, error)) (err error) {
	if err := p.lock.Acquire(ctx, 1); err != nil {
		return err
	}
	defer p.lock.Release(1)
	if p.content.Load() != nil {
		return nil
	}
	p.store.mu.Lock()
	p.store.free(p) // discard the remains of a failed download
	p.store.mu.Unlock()
	if p.file, err = os.CreateTemp("", "millrace-pack-"); err == nil {
		err = os.Remove(p.file.Name()) // unlink now, so that a crash leaves no file behind
	}
	if err != nil {
		return egress.Errorf("the controller needs a writable temporary directory: %v", err)
	}
	content, err := fetch(ctx, p)
	p.content.Store(content)
	return err
}

// ReadAt implements git.Spool.
func (p *storedPack) ReadAt(into []byte, offset int64) (int, error) {
	return p.file.ReadAt(into, offset)
}

// Write implements git.Spool within the store's limits.
func (p *storedPack) Write(data []byte) (int, error) {
	if err := p.store.reserve(p, int64(len(data))); err != nil {
		return 0, err
	}
	return p.file.Write(data)
}

func (s *packStore) reserve(p *storedPack, n int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		namespace := ""
		if s.used[p.namespace]+n > s.maxBytes/2 {
			namespace = p.namespace
		} else if s.bytes+n <= s.maxBytes {
			break
		}
		oldest, _ := s.oldestIdle(namespace)
		if oldest == nil {
			return &egress.Error{Message: "concurrent git downloads exceed the controller's limit on disk space: retry later", Transient: true}
		}
		s.remove(oldest)
	}
	p.bytes += n
	s.bytes += n
	s.used[p.namespace] += n
	return nil
}

// limitIndex drops the index of a pack that has been read if the indexes take too much
// memory. The caller holds the pack's lock.
func (s *packStore) limitIndex(p *storedPack) {
	s.mu.Lock()
	defer s.mu.Unlock()
	content := p.content.Load()
	if s.indexed -= p.indexed; s.indexed+content.Indexed() > maxIndexedObjects {
		content.DropIndex()
	}
	p.indexed = content.Indexed()
	s.indexed += p.indexed
}

func (s *packStore) release(p *storedPack) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.users--; p.users > 0 {
		return
	}
	if p.content.Load() == nil {
		s.remove(p)
		return
	}
	p.lastUse = time.Now()
	if p.cleanup == nil {
		p.cleanup = time.AfterFunc(packRetention, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if p.users == 0 && s.packs[p.key] == p {
				s.remove(p)
			}
		})
	}
	p.cleanup.Reset(packRetention)
	if oldest, idle := s.oldestIdle(""); idle > maxIdlePacks {
		s.remove(oldest)
	}
}

// oldestIdle returns the least recently used idle pack of a namespace, or of all if
// namespace is empty, and the number of idle packs.
func (s *packStore) oldestIdle(namespace string) (oldest *storedPack, idle int) {
	for _, p := range s.packs {
		if p.users > 0 || namespace != "" && p.namespace != namespace {
			continue
		}
		if idle++; oldest == nil || p.lastUse.Before(oldest.lastUse) {
			oldest = p
		}
	}
	return oldest, idle
}

// clear removes every pack. None may be in use.
func (s *packStore) clear() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.packs {
		s.remove(p)
	}
}

func (s *packStore) remove(p *storedPack) {
	if p.cleanup != nil {
		p.cleanup.Stop()
	}
	s.free(p)
	delete(s.packs, p.key)
}

// free closes a pack's file and returns its space.
func (s *packStore) free(p *storedPack) {
	_ = p.file.Close() // a nil file only returns an error
	s.bytes -= p.bytes
	s.indexed -= p.indexed
	if s.used[p.namespace] -= p.bytes; s.used[p.namespace] == 0 {
		delete(s.used, p.namespace)
	}
	p.bytes, p.indexed = 0, 0
}
