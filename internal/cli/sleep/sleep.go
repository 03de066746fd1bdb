// Package sleep waits for a duration, unless a context ends first.
package sleep

import (
	"context"
	"time"
)

// For returns nil after d, or the cause of ctx's cancellation.
func For(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
