package reflector

import (
	"context"
	"time"
)

// resyncLoop calls Sink.Resync periodically, once the initial list is complete.
func (r *Reflector) resyncLoop(ctx context.Context) {
	if r.cfg.ResyncPeriod <= 0 {
		return
	}
	ticker := time.NewTicker(r.cfg.ResyncPeriod)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			r.resync()
		}
	}
}

func (r *Reflector) resync() {
	if r.Status().ResourceVersion == "" {
		return
	}
	r.sink.Resync()
	r.cfg.Trace.onResynced()
}
