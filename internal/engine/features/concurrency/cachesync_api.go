package concurrency

import (
	"context"
	"errors"
	"fmt"
	"time"

	"millrace/crds"
)

const (
	// maxSyncedGroups limits the size of Groups.syncStates. An evicted entry costs one more list
	// request.
	maxSyncedGroups = 4096
	// A group's backoff after a failed list doubles from minListRetry to maxListRetry.
	minListRetry = 100 * time.Millisecond
	maxListRetry = 10 * time.Second
	// cacheBehindRetry is the delay after the caches did not catch up with a list.
	cacheBehindRetry = 2 * time.Second
)

var errCacheBehind = errors.New("the cache is behind the API server")

// A groupCacheSync records whether the caches contain everything that an API server list of one
// group returned. Invalidation deletes it from Groups.syncStates, so a list in flight has no effect.
type groupCacheSync struct {
	done    bool
	started time.Time // of the attempt in flight; zero between attempts

	err       error // of the last attempt; every run gets it until notBefore
	delay     time.Duration
	notBefore time.Time
}

func (s *groupCacheSync) isDone() bool { return s != nil && s.done }

// syncCaches waits until the caches contain the group, or returns when to try again. The runs of a
// group share each attempt and its backoff, so more runs do not mean more requests.
func (g *Groups) syncCaches(ctx context.Context, group groupKey) (retry time.Duration, err error) {
	state, retry, err := g.beginCacheSync(group)
	if state == nil {
		return retry, err
	}
	result := errCacheBehind // ends the attempt after a panic
	defer func() { g.completeCacheSync(state, result) }()
	if result = g.waitForCaches(ctx, group); errors.Is(result, errCacheBehind) {
		return cacheBehindRetry, nil
	}
	return 0, result
}

// beginCacheSync starts an attempt, which the caller must complete. If none is due, it returns a nil
// state and the result of syncCaches.
func (g *Groups) beginCacheSync(group groupKey) (_ *groupCacheSync, retry time.Duration, _ error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.syncStates[group] == nil {
		if len(g.syncStates) >= maxSyncedGroups {
			clear(g.syncStates)
		}
		g.syncStates[group] = &groupCacheSync{}
	}
	switch state := g.syncStates[group]; {
	case state.done, time.Now().Before(state.notBefore):
		return nil, 0, state.err
	case !state.started.IsZero():
		return nil, min(max(time.Since(state.started), minListRetry), cacheBehindRetry), nil
	default:
		state.started = time.Now()
		return state, 0, nil
	}
}

func (g *Groups) completeCacheSync(state *groupCacheSync, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	state.done, state.started, state.err = err == nil, time.Time{}, err
	if err != nil && !errors.Is(err, errCacheBehind) { // waiting for the caches was delay enough
		state.delay = min(max(2*state.delay, minListRetry), maxListRetry)
		state.notBefore = time.Now().Add(state.delay)
	}
}

func (g *Groups) waitForCaches(ctx context.Context, group groupKey) error {
	if g.AwaitsRun != nil && g.AwaitsRun(group.namespace, group.nameHash) {
		return errCacheBehind
	}
	selector := Label + "=" + group.nameHash
	if g.Selector != "" {
		selector += "," + g.Selector
	}
	for _, s := range g.runKinds {
		if err := s.waitForCache(ctx, group.namespace, selector); err != nil {
			return fmt.Errorf("list the %s of the concurrency group: %w", s.cache.Name(), err)
		}
	}
	if g.podClient != nil {
		if err := g.podClient.waitForCache(ctx, group.namespace, g.podSelector+","+crds.LabelSlot+group.nameHash); err != nil {
			return fmt.Errorf("list the pods of the concurrency group: %w", err)
		}
	}
	return nil
}
