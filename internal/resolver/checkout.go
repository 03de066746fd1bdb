package resolver

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/resolver/git"
)

// A gitFile is the part of a job that names a file in a repository.
type gitFile struct {
	remote                  git.Remote
	address, revision, path string
}

// A checkout is one lookup of a revision. A run reads all its files of that revision
// through one checkout, so they come from one commit even if a branch moves.
type checkout struct {
	id        uint64
	namespace string
	source    key         // identifies the repository and credential; checkouts with the same source share packs
	closed    atomic.Bool // new runs must look up the revision again

	lock *semaphore.Weighted // guards the fields below
	hash string              // empty until the server has listed its refs
	err  error               // the download's error, saved so that the remaining files do not retry
}

// checkout returns the run's checkout of a revision. A run that has none shares that of
// another run if the server has not answered it yet, or if the policy allows caching.
func (s *Service) checkout(r *run, namespace string, j job, p policy, exclusive types.UID) *checkout {
	mayBeStale := p.ttl > 0 && !j.pinned
	own := hashOf(j.file.address, j.file.revision, j.credentials, mayBeStale)
	if c := r.checkouts[own]; c != nil {
		return c
	}
	source := hashOf(namespace, j.file.address, j.credentials, exclusive)
	shared := hashOf(source, j.file.revision, p.ttl, p.fetchTimeout, p.timeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	found, _ := s.checkouts.Get(shared)
	c, _ := found.(*checkout)
	if c == nil || c.closed.Load() {
		s.lastCheckout++
		c = &checkout{id: s.lastCheckout, namespace: namespace, source: source, lock: semaphore.NewWeighted(1)}
		s.checkouts.Set(shared, c, cmp.Or(p.ttl, time.Minute))
	}
	r.checkouts[own] = c
	return c
}

// readFile reads a job's file from the checkout's commit.
func (s *Service) readFile(ctx context.Context, c *checkout, j job, p policy) (doc document, err error) {
	if err := c.lock.Acquire(ctx, 1); err != nil {
		return doc, err
	}
	defer c.lock.Release(1)
	pack, err := s.packOf(ctx, c, j, p)
	if err != nil {
		return doc, err
	}
	defer s.packs.release(pack)
	if err := pack.lock.Acquire(ctx, 1); err != nil {
		return doc, err
	}
	defer pack.lock.Release(1)
	defer s.packs.limitIndex(pack)
	err = s.runLimited(ctx, readLimits(c.namespace), p, func(ctx context.Context) error {
		data, commit, err := pack.content.Load().ReadFile(ctx, j.file.path)
		doc = gitDocument(data, j.file.address, commit, j.file.path)
		return err
	})
	return doc, err
}

// packOf returns the checkout's pack, which the caller must release. If the pack has
// been removed since the checkout's last file, packOf downloads the same commit again.
func (s *Service) packOf(ctx context.Context, c *checkout, j job, p policy) (*storedPack, error) {
	if c.err != nil {
		return nil, c.err
	}
	pack := s.packs.find(hashOf(c.source, c.hash))
	if pack != nil {
		return pack, nil
	}
	c.err = s.runLimited(ctx, downloadLimits(c.namespace, j.host), p, func(ctx context.Context) error {
		session, err := git.Open(ctx, j.file.remote, cmp.Or(c.hash, j.file.revision))
		if err != nil {
			return err
		}
		defer session.Close()
		c.hash = session.Hash()
		if p.ttl == 0 {
			c.closed.Store(true)
		}
		pack, err = s.packs.load(ctx, hashOf(c.source, c.hash), c.namespace, session.Fetch)
		return err
	})
	if c.err != nil {
		c.closed.Store(true)
	}
	return pack, c.err
}
