package indexer

import (
	"context"
	"fmt"
	"slices"

	"millrace/wire"
)

// cacheVersion tracks how far the cache has caught up with the API server.
type cacheVersion struct {
	current string // the resourceVersion that the cache is up to date with
	rewinds int    // how many times that resourceVersion has gone backward
	waiters versionWaiters
}

// versionWaiters holds the blocked WaitFor calls, sorted by resourceVersion. An event that
// satisfies no waiter therefore costs one comparison and wakes no goroutine.
type versionWaiters []*versionWaiter

type versionWaiter struct {
	version string
	done    chan struct{} // closed when the wait ends
	err     error         // nil if the cache reached version
}

// add inserts a waiter after any others for the same version.
func (w *versionWaiters) add(version string) *versionWaiter {
	at, _ := slices.BinarySearchFunc(*w, version, func(other *versionWaiter, version string) int {
		if order, err := wire.CompareResourceVersions(other.version, version); err == nil && order > 0 {
			return 1
		}
		return -1
	})
	pending := &versionWaiter{version: version, done: make(chan struct{})}
	*w = slices.Insert(*w, at, pending)
	return pending
}

func (w *versionWaiters) remove(pending *versionWaiter) {
	if i := slices.Index(*w, pending); i >= 0 {
		*w = slices.Delete(*w, i, i+1)
	}
}

// wakeUpTo wakes the waiters for this resourceVersion or an older one. If versions cannot be
// compared, it fails all waiters.
func (w *versionWaiters) wakeUpTo(version string) {
	n := 0
	for _, pending := range *w {
		order, err := wire.CompareResourceVersions(version, pending.version)
		if err != nil {
			w.failAll(err)
			return
		}
		if order < 0 {
			break
		}
		close(pending.done)
		n++
	}
	*w = slices.Delete(*w, 0, n)
}

func (w *versionWaiters) failAll(err error) {
	for _, pending := range *w {
		pending.err = err
		close(pending.done)
	}
	*w = slices.Delete(*w, 0, len(*w))
}

// RewoundError means that the API server's resourceVersions went backward, as after a restore from
// backup. The write that WaitFor was waiting for may be lost, and the server may take days to reach
// its version again.
type RewoundError struct {
	Name   string // the indexer's name
	Before string // the cache's previous resourceVersion
	After  string // the server's new resourceVersion
}

func (e *RewoundError) Error() string {
	return fmt.Sprintf("the API server's resourceVersion for %s went backward from %s to %s", e.Name, e.Before, e.After)
}

// Rewinds returns how often the server's resourceVersions have gone backward. Two versions are
// comparable only if Rewinds did not change between reading them.
func (x *Indexer) Rewinds() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.version.rewinds
}

// ResourceVersion returns the version that the cache is up to date with. It is empty until the
// initial list is cached, and goes backward if the server does. Individual objects may be newer. It
// also advances past an object that the reflector quarantined, so that WaitFor is not blocked.
func (x *Indexer) ResourceVersion() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.version.current
}

// publishVersionLocked sets the cache's resourceVersion and wakes the waiters that it satisfies.
func (x *Indexer) publishVersionLocked(resourceVersion string) {
	if resourceVersion == "" || resourceVersion == x.version.current {
		return
	}
	before := x.version.current
	x.version.current = resourceVersion
	if order, err := wire.CompareResourceVersions(resourceVersion, before); err == nil && order < 0 {
		x.version.rewinds++
		x.version.waiters.failAll(&RewoundError{Name: x.name, Before: before, After: resourceVersion})
		return
	}
	x.version.waiters.wakeUpTo(resourceVersion)
}

// WaitFor blocks until the cache has reached resourceVersion. The write that returned this version,
// or a later write, is then visible: read-your-writes (KEP-5647).
//
// On a quiet resource this can take until the next bookmark, so give ctx a deadline. WaitFor
// returns the wrapped cause of ctx, a *RewoundError if the server goes backward, or an immediate
// error if the versions cannot be compared.
func (x *Indexer) WaitFor(ctx context.Context, resourceVersion string) error {
	w, err := x.addWaiter(resourceVersion)
	if w == nil {
		return err
	}
	select {
	case <-w.done:
		if w.err != nil {
			return fmt.Errorf("wait for %s at resourceVersion %s: %w", x.name, resourceVersion, w.err)
		}
		return nil
	case <-ctx.Done():
		x.removeWaiter(w)
		return fmt.Errorf("wait for %s at resourceVersion %s, now at %q: %w",
			x.name, resourceVersion, x.ResourceVersion(), context.Cause(ctx))
	}
}

// addWaiter registers a waiter. It returns nil if the version is already reached, or on error.
func (x *Indexer) addWaiter(resourceVersion string) (*versionWaiter, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	reached, err := hasReachedVersion(x.version.current, resourceVersion)
	if err != nil {
		return nil, fmt.Errorf("wait for %s: %w", x.name, err)
	}
	if reached {
		return nil, nil //nolint:nilnil // The version is already reached.
	}
	return x.version.waiters.add(resourceVersion), nil
}

func (x *Indexer) removeWaiter(w *versionWaiter) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.version.waiters.remove(w)
}

// hasReachedVersion reports whether version is at least wanted. It is false for an empty version.
func hasReachedVersion(version, wanted string) (bool, error) {
	if version == "" {
		_, err := wire.CompareResourceVersions(wanted, wanted) // This only validates the format of wanted.
		return false, err
	}
	order, err := wire.CompareResourceVersions(version, wanted)
	return order >= 0 && err == nil, err
}
