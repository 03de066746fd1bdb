package resolver

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"
)

// One namespace with a hanging server must not take every slot.
const (
	maxDownloads             = 16
	maxDownloadsPerNamespace = 4
)

// A limiter bounds concurrent downloads.
type limiter struct {
	total *semaphore.Weighted

	mu         sync.Mutex
	namespaces map[string]*quota
}

type quota struct {
	slots *semaphore.Weighted
	users int
}

func newLimiter() *limiter {
	return &limiter{total: semaphore.NewWeighted(maxDownloads), namespaces: map[string]*quota{}}
}

// do calls f when a slot is free.
func (l *limiter) do(ctx context.Context, namespace string, f func() (document, error)) (document, error) {
	own := l.addUsers(namespace, 1)
	defer l.addUsers(namespace, -1)
	for _, slots := range []*semaphore.Weighted{own, l.total} {
		if err := slots.Acquire(ctx, 1); err != nil {
			return document{}, err
		}
		defer slots.Release(1)
	}
	return f()
}

func (l *limiter) addUsers(namespace string, n int) *semaphore.Weighted {
	l.mu.Lock()
	defer l.mu.Unlock()
	q := l.namespaces[namespace]
	if q == nil {
		q = &quota{slots: semaphore.NewWeighted(maxDownloadsPerNamespace)}
		l.namespaces[namespace] = q
	}
	if q.users += n; q.users == 0 {
		delete(l.namespaces, namespace)
	}
	return q.slots
}
