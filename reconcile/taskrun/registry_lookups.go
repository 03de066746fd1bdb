package taskrun

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// maxLookupWait is how long a reconcile waits for one image. It also bounds the lookups
	// in flight, to lookupTimeout/maxLookupWait for each worker.
	maxLookupWait = 5 * time.Second
	lookupTimeout = time.Minute
	// lookupRetention lets a run collect the results of several slow lookups.
	lookupRetention = 5 * time.Minute
)

var errLookupPending = fmt.Errorf("the registry has not answered within %s; still waiting", maxLookupWait)

// lookupOwnerKey is the context key of the UID of the TaskRun that needs an image.
type lookupOwnerKey struct{}

// slowLookups lets a lookup continue after its reconcile has stopped waiting, and keeps
// the result for the same run. Another run repeats the lookup, because a tag may have moved.
type slowLookups struct {
	mu      sync.Mutex
	lookups map[lookupKey]*slowLookup
}

type lookupKey struct {
	run       types.UID
	accessKey string // hash of the image and the credentials
}

type slowLookup struct {
	image Image
	err   error

	done chan struct{}
}

// wait starts find, or resumes waiting for it. It returns errLookupPending after maxLookupWait.
func (s *slowLookups) wait(ctx context.Context, accessKey string, find func(context.Context) (Image, error)) (Image, error) {
	run, _ := ctx.Value(lookupOwnerKey{}).(types.UID)
	key := lookupKey{run, accessKey}
	s.mu.Lock()
	l, resumed := s.lookups[key]
	s.mu.Unlock()
	if !resumed {
		l = startLookup(ctx, find)
	}
	select {
	case <-l.done:
		if l.err != nil {
			s.forget(key, l)
		}
		return l.image, l.err
	case <-ctx.Done():
		return Image{}, ctx.Err()
	case <-time.After(maxLookupWait):
		if !resumed {
			s.retain(key, l)
		}
		return Image{}, errLookupPending
	}
}

func startLookup(ctx context.Context, find func(context.Context) (Image, error)) *slowLookup {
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

func (s *slowLookups) retain(key lookupKey, l *slowLookup) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lookups == nil {
		s.lookups = map[lookupKey]*slowLookup{}
	}
	s.lookups[key] = l
	time.AfterFunc(lookupRetention, func() { s.forget(key, l) })
}

func (s *slowLookups) forget(key lookupKey, l *slowLookup) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lookups[key] == l {
		delete(s.lookups, key)
	}
}
