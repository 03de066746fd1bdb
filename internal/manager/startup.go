package manager

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"
)

// A startupStep is an API read that must succeed before the informers can be built.
type startupStep struct {
	description string // shown by /readyz until the first attempt fails
	run         func(ctx context.Context) error
}

// startup runs the startup steps. It retries every error, because a restart would only add crash
// backoff. That includes 401 and 403: RBAC may be applied after the Deployment, and tokens rotate.
type startup struct {
	steps []startupStep

	mu         sync.Mutex
	pendingErr error // why startup is not complete
}

func newStartup(steps []startupStep) *startup {
	s := &startup{steps: steps}
	s.setPending(fmt.Errorf("%s: %w", steps[0].description, errNoResponseYet))
	return s
}

// errStartingInformers keeps the replica unready until the informers' probes replace startup's.
var errStartingInformers = errors.New("starting informers")

// probes reports live but not ready.
func (s *startup) probes(ctx context.Context) *probes {
	return &probes{
		ready: func() error { return errors.Join(readiness(ctx)(), s.pending()) },
		live:  func() error { return nil },
	}
}

func (s *startup) pending() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.pendingErr
}

func (s *startup) setPending(reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pendingErr = fmt.Errorf("waiting for the API server: %w", reason)
}

func (s *startup) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pendingErr = errStartingInformers
}

// run completes the steps in order. It returns false if ctx is cancelled first.
func (s *startup) run(ctx context.Context) bool {
	for _, step := range s.steps {
		s.setPending(fmt.Errorf("%s: %w", step.description, errNoResponseYet))
		if !s.retry(ctx, step) {
			return false
		}
	}
	s.finish()
	return true
}

// retry repeats a step until it succeeds, waiting at most 10 seconds between attempts.
func (s *startup) retry(ctx context.Context, step startupStep) bool {
	backoff := wait.Backoff{Duration: 800 * time.Millisecond, Factor: 2, Jitter: 1, Steps: 10, Cap: 5 * time.Second}
	for {
		err := step.try(ctx)
		if err == nil || ctx.Err() != nil {
			return err == nil
		}
		s.setPending(err)
		delay := backoff.Step()
		klog.FromContext(ctx).Error(err, "API request failed during startup; retrying", "after", delay.Round(time.Millisecond))
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return false
		}
	}
}

// try adds an overall timeout, because responseHeaderTimeout does not cover a stalled body.
func (step startupStep) try(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*responseHeaderTimeout)
	defer cancel()
	return step.run(ctx)
}
