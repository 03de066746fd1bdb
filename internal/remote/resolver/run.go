package resolver

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A runState tracks one TaskRun or PipelineRun while its references are being resolved.
type runState struct {
	mu           sync.Mutex
	references   map[hashKey]*referenceFetch // keyed by the hash of the reference
	checkouts    map[hashKey]*checkout       // keyed by repository, revision and credential
	apiRetryTime time.Time                   // after a failed API request, no request is sent before this time
	expiryTimer  *time.Timer
}

// A referenceFetch links one remote reference of a run, such as a taskRef, to its fetch. Later
// reconciles of the run reuse that fetch, even if caching is disabled.
type referenceFetch struct {
	fetch        *fetch
	refetchCount int
	failingSince time.Time // when reads of the reference's settings and credentials started to fail
}

// runStateLifetime returns how long an unused runState is kept: long enough to resolve a Pipeline
// and then its Tasks. Each reconcile and each completed fetch restarts the timer.
func runStateLifetime(timeout time.Duration) time.Duration { return 2*timeout + time.Minute }

// touchRun returns the state of a run, creating it if needed, and restarts its expiry timer.
func (s *Service) touchRun(uid types.UID, lifetime time.Duration) *runState {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.runs[uid]
	if r == nil {
		r = &runState{references: map[hashKey]*referenceFetch{}, checkouts: map[hashKey]*checkout{}}
		r.expiryTimer = time.AfterFunc(lifetime, func() { s.expireRun(uid, r, lifetime) })
		s.runs[uid] = r
	}
	r.expiryTimer.Reset(lifetime)
	return r
}

// expireRun deletes a run's state. It keeps the state while a fetch is unfinished, because a fetch
// can wait for a download slot indefinitely.
func (s *Service) expireRun(uid types.UID, r *runState, lifetime time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, ref := range r.references {
		if ref.fetch != nil && s.fetches.isRunning(ref.fetch) {
			r.expiryTimer.Reset(lifetime)
			return
		}
	}
	if s.runs[uid] == r {
		delete(s.runs, uid)
	}
}
