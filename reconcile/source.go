package reconcile

import (
	"context"
	"fmt"
	"time"

	"k8s.io/klog/v2"
)

// Source is a cache that must be synced before the first reconcile. Otherwise objects that are not
// listed yet would look deleted.
type Source struct {
	// Name identifies the source in errors, for example "pods".
	Name string
	// Synced is closed when the initial list is cached and its keys are enqueued.
	Synced <-chan struct{}
	// LastError optionally returns the source's current error. A failed wait includes it, so that a
	// missing RBAC permission does not look like a slow server.
	LastError func() error
}

// syncLogInterval is how often the pool logs that it is still waiting for a source.
const syncLogInterval = 30 * time.Second

func (s Source) waitForSync(ctx context.Context) error {
	ticker := time.NewTicker(syncLogInterval)
	defer ticker.Stop()
	for {
		select {
		case <-s.Synced:
			return nil
		case <-ctx.Done():
			return s.syncError(context.Cause(ctx))
		case <-ticker.C:
			klog.FromContext(ctx).Info("Still waiting for the first list", "source", s.Name, "err", s.lastError())
		}
	}
}

func (s Source) syncError(cause error) error {
	if lastErr := s.lastError(); lastErr != nil {
		return fmt.Errorf("wait for the first list of %s: %w (its last error: %w)", s.Name, cause, lastErr)
	}
	return fmt.Errorf("wait for the first list of %s: %w", s.Name, cause)
}

func (s Source) lastError() error {
	if s.LastError == nil {
		return nil
	}
	return s.LastError()
}
