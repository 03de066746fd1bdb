package resolver

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// Limits on concurrent downloads. The per-host and per-namespace limits are well below the total,
// so that neither a hanging server nor one namespace can take every slot.
const (
	maxDownloads                    = 48
	maxDownloadsPerNamespace        = 24
	maxDownloadsPerHost             = 16
	maxDownloadsPerNamespaceAndHost = 8
)

// Limits on concurrent reads of downloaded git packs, which use CPU and memory but no network.
const (
	maxPackReads             = 4
	maxPackReadsPerNamespace = 2
)

// A concurrencyLimit caps the concurrent operations of one kind ("download" or "read"). An empty
// namespace or host means that the limit applies across all namespaces or hosts.
type concurrencyLimit struct {
	kind, namespace, host string
	maxConcurrent         int64
}

// downloadLimits returns the limits that apply to a download. The narrowest is acquired first, so
// that a waiting download holds as few shared slots as possible.
func downloadLimits(namespace, host string) []concurrencyLimit {
	return []concurrencyLimit{
		{"download", namespace, host, maxDownloadsPerNamespaceAndHost},
		{"download", namespace, "", maxDownloadsPerNamespace},
		{"download", "", host, maxDownloadsPerHost},
		{"download", "", "", maxDownloads},
	}
}

func packReadLimits(namespace string) []concurrencyLimit {
	return []concurrencyLimit{{"read", namespace, "", maxPackReadsPerNamespace}, {"read", "", "", maxPackReads}}
}

type limiter struct {
	mu         sync.Mutex
	semaphores map[concurrencyLimit]*sharedSemaphore
}

type sharedSemaphore struct {
	slots    *semaphore.Weighted
	refCount int
}

func newLimiter() *limiter { return &limiter{semaphores: map[concurrencyLimit]*sharedSemaphore{}} }

// runWithSlots acquires a slot of every limit, in order, and then calls f.
func (l *limiter) runWithSlots(ctx context.Context, limits []concurrencyLimit, f func() error) error {
	for _, limit := range limits {
		slots := l.adjustRefCount(limit, 1)
		defer l.adjustRefCount(limit, -1)
		if err := slots.Acquire(ctx, 1); err != nil {
			return err
		}
		defer slots.Release(1)
	}
	return f()
}

func (l *limiter) adjustRefCount(limit concurrencyLimit, delta int) *semaphore.Weighted {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := l.semaphores[limit]
	if q == nil {
		q = &sharedSemaphore{slots: semaphore.NewWeighted(limit.maxConcurrent)}
		l.semaphores[limit] = q
	}
	if q.refCount += delta; q.refCount == 0 {
		delete(l.semaphores, limit)
	}
	return q.slots
}
