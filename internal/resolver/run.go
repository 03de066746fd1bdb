package resolver

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A run is what the Service remembers about one TaskRun or PipelineRun while it resolves.
type run struct {
	mu        sync.Mutex
	tickets   map[key]*ticket   // keyed by reference
	checkouts map[key]*checkout // keyed by repository, revision and credential
	retryAt   time.Time         // the time of the next API request after a failure
	expiry    *time.Timer
}

// A ticket ties a run to the fetch that it joined. The run sees that result in each
// reconcile until all its references are resolved, even if the result is not cacheable.
type ticket struct {
	fetch        *fetch
	refetches    int
	failingSince time.Time // when reads of the reference's settings and credentials started to fail
}

// ticketLifetime covers the resolution of a document and then of those it refers to.
// It starts again at each of the run's reconciles and completed fetches.
func ticketLifetime(timeout time.Duration) time.Duration { return 2*timeout + time.Minute }

// run returns the state of a run and extends its lifetime.
func (s *Service) run(uid types.UID, lifetime time.Duration) *run {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.runs[uid]
	if r == nil {
		r = &run{tickets: map[key]*ticket{}, checkouts: map[key]*checkout{}}
		r.expiry = time.AfterFunc(lifetime, func() { s.expire(uid, r, lifetime) })
		s.runs[uid] = r
	}
	r.expiry.Reset(lifetime)
	return r
}

// expire forgets a run unless it waits for a fetch, which may be queued for any length of time.
func (s *Service) expire(uid types.UID, r *run, lifetime time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range r.tickets {
		if t.fetch != nil && s.store.isRunning(t.fetch) {
			r.expiry.Reset(lifetime)
			return
		}
	}
	if s.runs[uid] == r {
		delete(s.runs, uid)
	}
}
