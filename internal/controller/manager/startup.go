package manager

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/klog/v2"

	"millrace/internal/controller/probes"
)

// A startupStep is an API read that must succeed before the informers can be built.
type startupStep struct {
	description string // shown by /readyz until the first attempt fails
	run         func(ctx context.Context) error
}

// A startupRunner runs the startup steps. It retries every error, because exiting would only cause
// CrashLoopBackOff. That includes 401 and 403: RBAC may be applied later, and tokens rotate.
type startupRunner struct {
	steps []startupStep

	mu          sync.Mutex
	notReadyErr error // why startup is not complete
}

func newStartupRunner(steps []startupStep) *startupRunner {
	s := &startupRunner{steps: steps}
	s.setNotReadyReason(fmt.Errorf("%s: %w", steps[0].description, errNoResponseYet))
	return s
}

// errStartingInformers keeps the replica unready between the last startup step and informer start.
var errStartingInformers = errors.New("starting informers")

// probes returns the health checks for use during startup. They report live but not ready.
func (s *startupRunner) probes(ctx context.Context) *probes.Checks {
	return &probes.Checks{
		Ready: func() error { return errors.Join(readinessCheck(ctx)(), s.notReadyReason()) },
		Live:  func() error { return nil },
	}
}

func (s *startupRunner) notReadyReason() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.notReadyErr
}

func (s *startupRunner) holdBack(reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.notReadyErr = reason
}

func (s *startupRunner) setNotReadyReason(reason error) {
	s.holdBack(fmt.Errorf("waiting for the API server: %w", reason))
}

func (s *startupRunner) markStepsDone() { s.holdBack(errStartingInformers) }

// run completes the steps in order. It returns false if ctx is cancelled first.
func (s *startupRunner) run(ctx context.Context) bool {
	for _, step := range s.steps {
		s.setNotReadyReason(fmt.Errorf("%s: %w", step.description, errNoResponseYet))
		if !s.retryStep(ctx, step) {
			return false
		}
	}
	s.markStepsDone()
	return true
}

// retryStep repeats a step until it succeeds, waiting at most 10 seconds between attempts.
func (s *startupRunner) retryStep(ctx context.Context, step startupStep) bool {
	backoff := wait.Backoff{Duration: 800 * time.Millisecond, Factor: 2, Jitter: 1, Steps: 10, Cap: 5 * time.Second}
	for {
		err := step.runWithTimeout(ctx)
		if err == nil || ctx.Err() != nil {
			return err == nil
		}
		s.setNotReadyReason(err)
		delay := backoff.Step()
		klog.FromContext(ctx).Error(err, "API request failed during startup; retrying", "after", delay.Round(time.Millisecond))
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return false
		}
	}
}

// runWithTimeout runs the step once. It adds a timeout, because responseHeaderTimeout does not
// cover a stalled response body.
func (step startupStep) runWithTimeout(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*responseHeaderTimeout)
	defer cancel()
	return step.run(ctx)
}
