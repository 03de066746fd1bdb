package imagelookup

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/base/imageconfig"
)

const (
	// maxLookupWait is how long a reconcile waits for one image lookup before it lets the lookup
	// continue in the background. This limits each worker to lookupTimeout/maxLookupWait lookups.
	maxLookupWait = 5 * time.Second
	lookupTimeout = time.Minute
	// lookupRetention is how long the result of a slow lookup is kept for the run's next
	// reconciles.
	lookupRetention = 5 * time.Minute
)

var errLookupPending = fmt.Errorf("the registry has not answered within %s; still waiting", maxLookupWait)

// runUIDContextKey is the context p.Key of the UID of the TaskRun that needs an image.
type runUIDContextKey struct{}

// ForRun returns the context for the lookups of one TaskRun.
func ForRun(ctx context.Context, run types.UID) context.Context {
	return context.WithValue(ctx, runUIDContextKey{}, run)
}

// slowLookups tracks image lookups that continue in the background after a reconcile stops waiting.
// A result is kept only for the run that requested it, because image tags can change.
type slowLookups struct {
	mu      sync.Mutex
	lookups map[lookupKey]*slowLookup
}

type lookupKey struct {
	runUID                  types.UID
	imageAndCredentialsHash string
}

type slowLookup struct {
	image imageconfig.Image
	err   error

	done chan struct{}
}

// startOrAwait runs find in the background, unless the run has already started this lookup, and
// waits for the result. It returns errLookupPending after maxLookupWait.
func (s *slowLookups) startOrAwait(ctx context.Context, imageAndCredentialsHash string, find func(context.Context) (imageconfig.Image, error),
) (imageconfig.Image, error) {
	run, _ := ctx.Value(runUIDContextKey{}).(types.UID)
	key := lookupKey{run, imageAndCredentialsHash}
	s.mu.Lock()
	l, resumed := s.lookups[key]
	s.mu.Unlock()
	if !resumed {
		l = startLookup(ctx, find)
	}
	select {
	case <-l.done:
		if l.err != nil {
			s.forgetLookup(key, l)
		}
		return l.image, l.err
	case <-ctx.Done():
		return imageconfig.Image{}, ctx.Err()
	case <-time.After(maxLookupWait):
		if !resumed {
			s.retainLookup(key, l)
		}
		return imageconfig.Image{}, errLookupPending
	}
}

func startLookup(ctx context.Context, find func(context.Context) (imageconfig.Image, error)) *slowLookup {
	l := &slowLookup{done: make(chan struct{})}
	go func() {
		defer close(l.done)
		defer func() { // the worker's panic recovery does not cover this goroutine
			if cause := recover(); cause != nil {
				l.err = fmt.Errorf("internal error: %v", cause)
			}
		}()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
		defer cancel()
		l.image, l.err = find(ctx)
	}()
	return l
}

func (s *slowLookups) retainLookup(key lookupKey, l *slowLookup) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lookups == nil {
		s.lookups = map[lookupKey]*slowLookup{}
	}
	s.lookups[key] = l
	time.AfterFunc(lookupRetention, func() { s.forgetLookup(key, l) })
}

func (s *slowLookups) forgetLookup(key lookupKey, l *slowLookup) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lookups[key] == l {
		delete(s.lookups, key)
	}
}
