package resolver

import (
	"context"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"millrace/internal/network/egress"
	"millrace/internal/remote/resolver/git"
)

const (
	packRetention     = time.Minute // how long a pack is kept after its last use
	maxIdlePacks      = 64
	maxDiskBytes      = 8 << 30 // the limit for all packs together; one namespace may use half of it
	maxIndexedObjects = 500_000 // the limit on git objects in the in-memory indexes of all packs not being read
)

// A packStore keeps git packs in temporary files, so that one download serves many
// files. It removes idle packs when they expire or when it needs their space.
type packStore struct {
	maxBytes int64

	mu               sync.Mutex
	packs            map[hashKey]*storedPack
	totalBytes       int64
	bytesByNamespace map[string]int64
	indexedObjects   int
}

// A storedPack is the git packfile of one commit, held in a temporary file.
type storedPack struct {
	store     *packStore
	key       hashKey
	namespace string

	lock    *semaphore.Weighted // held to download or read the pack
	file    *os.File
	content atomic.Pointer[git.Pack] // nil until the download is complete

	// The packStore's mutex guards the fields below.
	refCount, indexedObjects int
	diskBytes                int64
	lastUse                  time.Time
	expiryTimer              *time.Timer
}

func newPackStore() *packStore {
	return &packStore{maxBytes: maxDiskBytes, packs: map[hashKey]*storedPack{}, bytesByNamespace: map[string]int64{}}
}

// acquire returns a downloaded pack, or nil if there is none. The caller must release the pack.
func (s *packStore) acquire(k hashKey) *storedPack {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.packs[k]
	if p == nil || p.content.Load() == nil {
		return nil
	}
	p.refCount++
	return p
}

// acquireOrDownload returns a pack, which the caller must release. It calls fetch only if the pack
// is not stored yet. Concurrent callers share one download.
func (s *packStore) acquireOrDownload(ctx context.Context, k hashKey, namespace string,
	fetch func(context.Context, git.Spool) (*git.Pack, error)) (*storedPack, error) {
	s.mu.Lock()
	p := s.packs[k]
	if p == nil {
		p = &storedPack{store: s, key: k, namespace: namespace, lock: semaphore.NewWeighted(1)}
		s.packs[k] = p
	}
	p.refCount++
	s.mu.Unlock()
	defer s.release(p)
	if p.content.Load() == nil {
		if err := p.download(ctx, fetch); err != nil {
			return nil, err
		}
	}
	return s.acquire(k), nil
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
	p.store.freeDiskSpace(p) // discard the remains of a failed download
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

// Write implements git.Spool. It fails if the store's disk space limit would be exceeded.
func (p *storedPack) Write(data []byte) (int, error) {
	if err := p.store.reserveDiskSpace(p, int64(len(data))); err != nil {
		return 0, err
	}
	return p.file.Write(data)
}

func (s *packStore) reserveDiskSpace(p *storedPack, n int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for {
		namespace := ""
		if s.bytesByNamespace[p.namespace]+n > s.maxBytes/2 {
			namespace = p.namespace
		} else if s.totalBytes+n <= s.maxBytes {
			break
		}
		oldest, _ := s.oldestIdlePack(namespace)
		if oldest == nil {
			return &egress.Error{Message: "concurrent git downloads exceed the controller's limit on disk space: retry later", Transient: true}
		}
		s.remove(oldest)
	}
	p.diskBytes += n
	s.totalBytes += n
	s.bytesByNamespace[p.namespace] += n
	return nil
}

// limitIndexMemory drops p's object index if the indexes of all packs together exceed
// maxIndexedObjects. The caller must hold p.lock.
func (s *packStore) limitIndexMemory(p *storedPack) {
	s.mu.Lock()
	defer s.mu.Unlock()
	content := p.content.Load()
	if s.indexedObjects -= p.indexedObjects; s.indexedObjects+content.Indexed() > maxIndexedObjects {
		content.DropIndex()
	}
	p.indexedObjects = content.Indexed()
	s.indexedObjects += p.indexedObjects
}

func (s *packStore) release(p *storedPack) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.refCount--; p.refCount > 0 {
		return
	}
	if p.content.Load() == nil {
		s.remove(p)
		return
	}
	p.lastUse = time.Now()
	if p.expiryTimer == nil {
		p.expiryTimer = time.AfterFunc(packRetention, func() {
			s.mu.Lock()
			defer s.mu.Unlock()
			if p.refCount == 0 && s.packs[p.key] == p {
				s.remove(p)
			}
		})
	}
	p.expiryTimer.Reset(packRetention)
	if oldest, idle := s.oldestIdlePack(""); idle > maxIdlePacks {
		s.remove(oldest)
	}
}

// oldestIdlePack returns the least recently used idle pack in a namespace, and the number of idle
// packs there. An empty namespace means all namespaces.
func (s *packStore) oldestIdlePack(namespace string) (oldest *storedPack, idleCount int) {
	for _, p := range s.packs {
		if p.refCount > 0 || namespace != "" && p.namespace != namespace {
			continue
		}
		if idleCount++; oldest == nil || p.lastUse.Before(oldest.lastUse) {
			oldest = p
		}
	}
	return oldest, idleCount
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
	if p.expiryTimer != nil {
		p.expiryTimer.Stop()
	}
	s.freeDiskSpace(p)
	delete(s.packs, p.key)
}

// freeDiskSpace closes a pack's file and subtracts its size from the store's totals.
func (s *packStore) freeDiskSpace(p *storedPack) {
	_ = p.file.Close() // Close is safe on a nil *os.File
	s.totalBytes -= p.diskBytes
	s.indexedObjects -= p.indexedObjects
	if s.bytesByNamespace[p.namespace] -= p.diskBytes; s.bytesByNamespace[p.namespace] == 0 {
		delete(s.bytesByNamespace, p.namespace)
	}
	p.diskBytes, p.indexedObjects = 0, 0
}
