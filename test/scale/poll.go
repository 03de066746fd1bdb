package main

import (
	"context"
	"fmt"
	"time"
)

// pollInterval is long enough that polling costs the controller only about 1% of a core.
const pollInterval = 100 * time.Millisecond

// poll calls the condition function until it returns true or an error, or until ctx is cancelled.
func poll(ctx context.Context, what string, done func() (bool, error)) error {
	for {
		if yes, err := done(); yes || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, context.Cause(ctx))
		case <-time.After(pollInterval):
		}
	}
}
