package resolver

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// Each limit on downloads is well below those that contain it, so that neither a hanging
// server nor one namespace can take every slot.
const (
	maxDownloads                    = 48
	maxDownloadsPerNamespace        = 24
	maxDownloadsPerHost             = 16
	maxDownloadsPerNamespaceAndHost = 8
)

// Reading a git pack takes CPU time and memory but does not wait for a server.
const (
	maxReads             = 4
	maxReadsPerNamespace = 2
)

// A limit allows a number of concurrent operations of a kind. An empty namespace or host
// stands for all of them.
type limit struct {
	kind, namespace, host string
	slots                 int64
}

// downloadLimits starts with the narrowest limit, so that waiting downloads hold few shared slots.
func downloadLimits(namespace, host string) []limit {
	return []limit{
		{"download", namespace, host, maxDownloadsPerNamespaceAndHost},
		{"download", namespace, "", maxDownloadsPerNamespace},
		{"download", "", host, maxDownloadsPerHost},
		{"download", "", "", maxDownloads},
	}
}

func readLimits(namespace string) []limit {
	return []limit{{"read", namespace, "", maxReadsPerNamespace}, {"read", "", "", maxReads}}
}

// A limiter bounds concurrent operations.
type limiter struct {
	mu     sync.Mutex
	quotas map[limit]*quota
}

type quota struct {
	slots *semaphore.Weighted
	users int
}

func newLimiter() *limiter { return &limiter{quotas: map[limit]*quota{}} }

// do calls f when every limit has a free slot.
func (l *limiter) do(ctx context.Context, limits []limit, f func() error) error {
	for _, each := range limits {
		slots := l.addUsers(each, 1)
		defer l.addUsers(each, -1)
		if err := slots.Acquire(ctx, 1); err != nil {
			return err
		}
		defer slots.Release(1)
	}
	return f()
}

func (l *limiter) addUsers(of limit, n int) *semaphore.Weighted {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := l.quotas[of]
	if q == nil {
		q = &quota{slots: semaphore.NewWeighted(of.slots)}
		l.quotas[of] = q
	}
	if q.users += n; q.users == 0 {
		delete(l.quotas, of)
	}
	return q.slots
}
