package manager

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"millrace/internal/base/collect"
	"millrace/internal/controller/probes"
	"millrace/reconcile"
)

// readinessCheck returns a check that fails during shutdown and until the informers have synced.
func readinessCheck(ctx context.Context, informers ...*Informer) func() error {
	return func() error {
		if ctx.Err() != nil {
			return errors.New("stopping")
		}
		missing := collect.Filter(informers, func(c *Informer) bool { return !hasSynced(c) })
		if len(missing) == 0 {
			return nil
		}
		names := make([]string, len(missing))
		for i, c := range missing {
			names[i] = c.Name()
		}
		return fmt.Errorf("waiting for the first list of %s", strings.Join(names, ", "))
	}
}

func hasSynced(c *Informer) bool {
	select {
	case <-c.Synced():
		return true
	default:
		return false
	}
}

// livenessCheck returns a check that fails if a reflector, an indexer or a worker is stalled.
func livenessCheck(informers []*Informer, pools ...*reconcile.Pool) func() error {
	return func() error {
		errs := make([]error, 0, len(informers)+len(pools))
		for _, c := range informers {
			errs = append(errs, probes.InformerStuck(c.Reflector, c.FIFO, c.Name()))
		}
		for _, p := range pools {
			errs = append(errs, p.Stuck())
		}
		return errors.Join(errs...)
	}
}
