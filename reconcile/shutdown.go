package reconcile

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"k8s.io/klog/v2"
)

// errDrainTimeout is the context cause of a reconcile that shutdown interrupts.
var errDrainTimeout = errors.New("the drain timeout expired during shutdown")

// waitForWorkers returns when all workers have exited. It interrupts the reconciles that are
// still running DrainTimeout after ctx is done.
func (p *Pool) waitForWorkers(ctx context.Context, workers *sync.WaitGroup, interrupt context.CancelCauseFunc) error {
	exited := make(chan struct{})
	go func() {
		workers.Wait()
		close(exited)
	}()
	select {
	case <-exited:
		return nil
	case <-ctx.Done():
	}
	drainTimer := time.NewTimer(p.cfg.DrainTimeout)
	defer drainTimer.Stop()
	select {
	case <-exited:
		klog.FromContext(ctx).V(1).Info("Workers have stopped")
		return nil
	case <-drainTimer.C:
	}
	interrupt(errDrainTimeout)
	<-exited
	return fmt.Errorf("pool %s: interrupted the reconciles that were still running %v after shutdown began", p.name, p.cfg.DrainTimeout)
}
