// Package probes serves a controller's metrics and health probes. Millrace and package informer both use it.
package probes

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"millrace/fifo"
	"millrace/reflector"
)

// Checks holds the readiness and liveness checks. Neither contacts the API server, because a
// restart does not help during an outage.
type Checks struct{ Ready, Live func() error }

// Serve serves /metrics, /healthz and /readyz until ctx is cancelled.
func Serve(ctx context.Context, listener net.Listener, metrics http.Handler, current func() *Checks) error {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", metrics)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { writeProbeResult(w, current().Live()) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) { writeProbeResult(w, current().Ready()) })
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

// indexerStallTimeout is how long a delta may wait in the FIFO before the liveness check fails. A
// healthy indexer needs only seconds for 50,000 objects.
const indexerStallTimeout = 5 * time.Minute

// InformerStuck is the liveness check of one informer. It returns an error if the reflector or the indexer is stalled.
func InformerStuck(source *reflector.Reflector, deltas *fifo.FIFO, name string) error {
	var stalled error
	if since, ok := deltas.Oldest(); ok && time.Since(since) > indexerStallTimeout {
		stalled = fmt.Errorf("the %s indexer is stalled: an event has waited %v in the FIFO", name, time.Since(since).Round(time.Second))
	}
	return errors.Join(source.Stuck(), stalled)
}
