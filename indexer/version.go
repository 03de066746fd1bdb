package indexer

import (
	"context"
	"fmt"
	"slices"

	"millrace/wire"
)

// waiters holds the blocked WaitFor calls, sorted by resourceVersion. An event that satisfies no
// waiter therefore costs one comparison and wakes no goroutine.
type waiters []*waiter

type waiter struct {
	version string
	done    chan struct{} // closed when the wait ends
	err     error         // nil if the cache reached version
}

// add inserts a waiter after any others for the same version.
func (w *waiters) add(version string) *waiter {
	at, _ := slices.BinarySearchFunc(*w, version, func(other *waiter, version string) int {
		if order, err := wire.CompareResourceVersions(other.version, version); err == nil && order > 0 {
			return 1
		}
		return -1
	})
	pending := &waiter{version: version, done: make(chan struct{})}
	*w = slices.Insert(*w, at, pending)
	return pending
}

func (w *waiters) remove(pending *waiter) {
	if i := slices.Index(*w, pending); i >= 0 {
		*w = slices.Delete(*w, i, i+1)
	}
}

// wake releases the waiters that version satisfies. If versions cannot be compared, it fails all
// waiters.
func (w *waiters) wake(version string) {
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

func (w *waiters) failAll(err error) {
	for _, pending := range *w {
		pending.err = err
		close(pending.done)
	}
	*w = slices.Delete(*w, 0, len(*w))
}

// RewoundError means that the API server's resourceVersions went backward, as after a restore from
// backup. The awaited write may be lost, and its version may not be reached again for days.
type RewoundError struct {
	Name   string // the indexer's name
	Before string // the cache's previous resourceVersion
	After  string // the server's new resourceVersion
}

func (e *RewoundError) Error() string {
	return fmt.Sprintf("the server has gone back: %s were at resourceVersion %s, and are at %s", e.Name, e.Before, e.After)
}

// Rewinds returns how often the server's resourceVersions have gone backward. Two versions are
// comparable only if Rewinds did not change between reading them.
func (x *Indexer) Rewinds() int {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.rewinds
}

// ResourceVersion returns the version that the cache is up to date with. Individual objects may be
// newer, and quarantined objects are older, so that they do not block every waiter. It is empty
// until the initial list is cached, and goes backward if the server does.
func (x *Indexer) ResourceVersion() string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.resourceVersion
}

// publishVersionLocked sets the cache's resourceVersion and wakes the waiters that it satisfies.
func (x *Indexer) publishVersionLocked(resourceVersion string) {
	if resourceVersion == "" || resourceVersion == x.resourceVersion {
		return
	}
	before := x.resourceVersion
	x.resourceVersion = resourceVersion
	if order, err := wire.CompareResourceVersions(resourceVersion, before); err == nil && order < 0 {
		x.rewinds++
		x.waiters.failAll(&RewoundError{Name: x.name, Before: before, After: resourceVersion})
		return
	}
	x.waiters.wake(resourceVersion)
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
func (x *Indexer) addWaiter(resourceVersion string) (*waiter, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	reached, err := hasReached(x.resourceVersion, resourceVersion)
	if err != nil {
		return nil, fmt.Errorf("wait for %s: %w", x.name, err)
	}
	if reached {
		return nil, nil //nolint:nilnil // The version is already reached.
	}
	return x.waiters.add(resourceVersion), nil
}

func (x *Indexer) removeWaiter(w *waiter) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.waiters.remove(w)
}

// hasReached reports whether version is at least wanted. An empty version has reached nothing.
func hasReached(version, wanted string) (bool, error) {
	if version == "" {
		_, err := wire.CompareResourceVersions(wanted, wanted) // Check that wanted is comparable.
		return false, err
	}
	order, err := wire.CompareResourceVersions(version, wanted)
	return order >= 0 && err == nil, err
}
