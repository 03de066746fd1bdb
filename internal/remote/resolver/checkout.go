package resolver

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/remote/resolver/git"
)

// A gitFile identifies one file at one revision of a git repository.
type gitFile struct {
	remote                        git.Remote
	repositoryURL, revision, path string
}

// A checkout resolves a git revision to a commit once. A run reads all files of that revision
// through the same checkout, so they come from one commit even if the branch moves.
type checkout struct {
	id              uint64
	namespace       string
	repositoryKey   hashKey     // hash of the repository and credentials; checkouts with equal keys share packs
	closedToNewRuns atomic.Bool // if set, other runs may not join and must resolve the revision again

	lock        *semaphore.Weighted // guards the fields below
	commitHash  string              // the commit hash; empty until the server has listed its refs
	downloadErr error               // the download's error, saved so that the remaining files do not retry
}

// checkoutFor returns the run's checkout of a git revision, creating it if needed. Runs share a
// checkout until its revision is resolved to a commit, or for longer if caching is enabled. A
// non-empty exclusiveRunUID prevents sharing.
func (s *Service) checkoutFor(r *runState, namespace string, spec downloadSpec, p fetchPolicy, exclusiveRunUID types.UID) *checkout {
	mayBeStale := p.cacheTTL > 0 && !spec.immutable
	own := hashOf(spec.gitFile.repositoryURL, spec.gitFile.revision, spec.credentials, mayBeStale)
	if c := r.checkouts[own]; c != nil {
		return c
	}
	source := hashOf(namespace, spec.gitFile.repositoryURL, spec.credentials, exclusiveRunUID)
	shared := hashOf(source, spec.gitFile.revision, p.cacheTTL, p.fetchTimeout, p.resolutionTimeout)
	s.mu.Lock()
	defer s.mu.Unlock()
	found, _ := s.checkouts.Get(shared)
	c, _ := found.(*checkout)
	if c == nil || c.closedToNewRuns.Load() {
		s.lastCheckoutID++
		c = &checkout{id: s.lastCheckoutID, namespace: namespace, repositoryKey: source, lock: semaphore.NewWeighted(1)}
		s.checkouts.Set(shared, c, cmp.Or(p.cacheTTL, time.Minute))
	}
	r.checkouts[own] = c
	return c
}

// readGitFile reads spec.gitFile from the checkout's commit.
func (s *Service) readGitFile(ctx context.Context, c *checkout, spec downloadSpec, p fetchPolicy) (doc fetchedDocument, err error) {
	if err := c.lock.Acquire(ctx, 1); err != nil {
		return doc, err
	}
	defer c.lock.Release(1)
	pack, err := s.acquirePack(ctx, c, spec, p)
	if err != nil {
		return doc, err
	}
	defer s.packs.release(pack)
	if err := pack.lock.Acquire(ctx, 1); err != nil {
		return doc, err
	}
	defer pack.lock.Release(1)
	defer s.packs.limitIndexMemory(pack)
	err = s.runLimited(ctx, packReadLimits(c.namespace), p, func(ctx context.Context) error {
		data, commit, err := pack.content.Load().ReadFile(ctx, spec.gitFile.path)
		doc = documentFromGit(data, spec.gitFile.repositoryURL, commit, spec.gitFile.path)
		return err
	})
	return doc, err
}

// acquirePack returns the git pack of the checkout's commit, which the caller must release. It
// downloads the pack if the pack store does not have it or has evicted it.
func (s *Service) acquirePack(ctx context.Context, c *checkout, spec downloadSpec, p fetchPolicy) (*storedPack, error) {
	if c.downloadErr != nil {
		return nil, c.downloadErr
	}
	pack := s.packs.acquire(hashOf(c.repositoryKey, c.commitHash))
	if pack != nil {
		return pack, nil
	}
	c.downloadErr = s.runLimited(ctx, downloadLimits(c.namespace, spec.host), p, func(ctx context.Context) error {
		session, err := git.Open(ctx, spec.gitFile.remote, cmp.Or(c.commitHash, spec.gitFile.revision))
		if err != nil {
			return err
		}
		defer session.Close()
		c.commitHash = session.Hash()
		if p.cacheTTL == 0 {
			c.closedToNewRuns.Store(true)
		}
		pack, err = s.packs.acquireOrDownload(ctx, hashOf(c.repositoryKey, c.commitHash), c.namespace, session.Fetch)
		return err
	})
	if c.downloadErr != nil {
		c.closedToNewRuns.Store(true)
	}
	return pack, c.downloadErr
}
