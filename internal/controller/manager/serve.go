package manager

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"millrace/reconcile"
)

// healthProbes holds the readiness and liveness checks. Neither contacts the API server, because a
// restart does not help during an outage.
type healthProbes struct{ checkReady, checkLive func() error }

// serveMetricsAndProbes serves /metrics, /healthz and /readyz until ctx is cancelled.
func serveMetricsAndProbes(ctx context.Context, listener net.Listener, metrics http.Handler, currentProbes func() *healthProbes) error {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { writeProbeResult(w, currentProbes().checkLive()) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) { writeProbeResult(w, currentProbes().checkReady()) })
	server := &http.Server{
		Handler:           mux,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       5 * time.Second,
		IdleTimeout:       2 * time.Minute, // longer than Prometheus's default scrape interval
		MaxHeaderBytes:    16 << 10,
		// Disconnect clients that do not read the response.
		WriteTimeout: 30 * time.Second,
	}
	defer context.AfterFunc(ctx, func() { server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("serve %s: %w", listener.Addr(), err)
	}
	return nil
}

func writeProbeResult(w http.ResponseWriter, err error) {
	code, text := http.StatusOK, "ok"
	if err != nil {
		code, text = http.StatusServiceUnavailable, err.Error()
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(code)
	io.WriteString(w, text+"\n") //nolint:errcheck // A write fails only if the client has disconnected.
}

// readinessCheck returns a check that fails during shutdown and until the informers have synced.
func readinessCheck(ctx context.Context, informers ...*Informer) func() error {
	return func() error {
		if ctx.Err() != nil {
			return errors.New("stopping")
		}
		missing := slices.DeleteFunc(slices.Clone(informers), hasSynced)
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

// indexerStallTimeout is how long a delta may wait in the FIFO before the liveness check fails. A
// healthy indexer needs only seconds for 50,000 objects.
const indexerStallTimeout = 5 * time.Minute

// livenessCheck returns a check that fails if a reflector, an indexer or a worker is stalled.
func livenessCheck(informers []*Informer, pools ...*reconcile.Pool) func() error {
	return func() error {
		errs := make([]error, 0, 2*len(informers)+len(pools))
		for _, c := range informers {
			errs = append(errs, c.Reflector.Stuck(), indexerStalled(c))
		}
		for _, p := range pools {
			errs = append(errs, p.Stuck())
		}
		return errors.Join(errs...)
	}
}

func indexerStalled(c *Informer) error {
	if since, ok := c.FIFO.Oldest(); ok && time.Since(since) > indexerStallTimeout {
		return fmt.Errorf("the %s indexer is stalled: an event has waited %v in the FIFO", c.Name(), time.Since(since).Round(time.Second))
	}
	return nil
}
