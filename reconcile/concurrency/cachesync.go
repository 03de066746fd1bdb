package concurrency

import (
	"context"
	"errors"
	"fmt"
	"time"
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
	done     bool
	inFlight chan struct{} // closed when the current attempt completes; nil between attempts

	err       error // of the last attempt; every run gets it until notBefore
	delay     time.Duration
	notBefore time.Time
}

func (s *groupCacheSync) isDone() bool { return s != nil && s.done }

// syncCaches waits until the caches contain the group. The runs of a group share each attempt and
// its backoff, so the number of requests does not grow with the number of runs.
func (g *Groups) syncCaches(ctx context.Context, group groupKey) error {
	state, inFlight, first := g.beginCacheSync(group)
	if first {
		err := errCacheBehind // releases the other runs after a panic
		defer func() { g.completeCacheSync(state, err) }()
		err = g.waitForCaches(ctx, group)
		return err
	}
	if inFlight != nil {
		select {
		case <-inFlight:
		case <-ctx.Done():
			return fmt.Errorf("wait for the list of the concurrency group: %w", ctx.Err())
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	return state.err
}

// beginCacheSync starts an attempt if one is due. The caller that is first must complete it.
func (g *Groups) beginCacheSync(group groupKey) (state *groupCacheSync, inFlight <-chan struct{}, first bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.syncStates[group] == nil {
		if len(g.syncStates) >= maxSyncedGroups {
			clear(g.syncStates)
		}
		g.syncStates[group] = &groupCacheSync{}
	}
	state = g.syncStates[group]
	if first = !state.done && state.inFlight == nil && !time.Now().Before(state.notBefore); first {
		state.inFlight = make(chan struct{})
	}
	return state, state.inFlight, first
}

func (g *Groups) completeCacheSync(state *groupCacheSync, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	close(state.inFlight)
	state.done, state.inFlight, state.err = err == nil, nil, err
	if err != nil && !errors.Is(err, errCacheBehind) { // waiting for the caches was delay enough
		state.delay = min(max(2*state.delay, minListRetry), maxListRetry)
		state.notBefore = time.Now().Add(state.delay)
	}
}

func (g *Groups) waitForCaches(ctx context.Context, group groupKey) error {
	for _, s := range g.runKinds {
		if err := s.waitForCache(ctx, group.namespace, Label+"="+group.nameHash); err != nil {
			return fmt.Errorf("list the %s of the concurrency group: %w", s.cache.Name(), err)
		}
	}
	if g.podClient != nil {
		if err := g.podClient.waitForCache(ctx, group.namespace, g.podSelector+","+slotLabelPrefix+group.nameHash); err != nil {
			return fmt.Errorf("list the pods of the concurrency group: %w", err)
		}
	}
	return nil
}
