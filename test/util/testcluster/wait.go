package testcluster

import (
	"context"
	"fmt"
	"testing"
	"time"
)

// PollInterval is the pause between two checks of a condition.
const PollInterval = 100 * time.Millisecond

// Poll calls the function done until it returns true or an error, or until ctx is cancelled.
// The argument "what" describes the condition. If ctx is cancelled, the error starts with "waiting for " and that description.
func Poll(ctx context.Context, what string, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		if err := Sleep(ctx, PollInterval); err != nil {
			return fmt.Errorf("waiting for %s: %w", what, err)
		}
	}
}

// Eventually polls a condition, and fails the test if it is still false after the timeout. It also works in a cleanup function.
func Eventually(tb testing.TB, timeout time.Duration, what string, done func() bool) {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(tb.Context()), timeout)
	defer cancel()
	if Poll(ctx, what, func() (bool, error) { return done(), nil }) != nil {
		tb.Fatalf("timed out after %v waiting for %s", timeout, what)
	}
}

// Sleep waits for the duration, or returns an error when ctx is cancelled.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
