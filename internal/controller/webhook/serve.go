package webhook

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"strings"
	"time"

	"k8s.io/klog/v2"
)

// shutdownDelay keeps the server running while its pod is removed from the Service's endpoints.
const shutdownDelay = 5 * time.Second

// Serve serves TLS until five seconds after ctx ends, then drains requests and closes listener.
func Serve(ctx context.Context, listener net.Listener, handler http.Handler,
	certificate func(*tls.ClientHelloInfo) (*tls.Certificate, error), trace Trace) error {
	// Serve only HTTP/1.1. It allows one request at a time per connection, so API servers open more
	// connections and spread their load over the replicas.
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	server := &http.Server{
		Handler:   handler,
		Protocols: &protocols,
		TLSConfig: &tls.Config{MinVersion: tls.VersionTLS13, GetCertificate: certificate},
		// An API server sends its request immediately and waits at most 30 seconds.
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       10 * time.Second,
		MaxHeaderBytes:    16 << 10,
		WriteTimeout:      30 * time.Second,
		IdleTimeout:       2 * time.Minute,
		ErrorLog:          log.New(&errorLog{klog.FromContext(ctx), trace}, "", 0),
	}
	defer server.Close() // needed only on an early return
	served := make(chan error, 1)
	go func() { served <- server.ServeTLS(newLimitListener(listener, maxConnections), "", "") }()
	select {
	case err := <-served:
		return fmt.Errorf("serve %s: %w", listener.Addr(), err)
	case <-ctx.Done():
	}
	wait := time.NewTimer(shutdownDelay)
	defer wait.Stop()
	select {
	case err := <-served:
		return fmt.Errorf("serve %s: %w", listener.Addr(), err)
	case <-wait.C:
	}
	shutdownCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownDelay)
	defer cancel()
	err := server.Shutdown(shutdownCtx)
	if errors.Is(err, context.DeadlineExceeded) {
		err = server.Close()
	}
	if serveErr := <-served; !errors.Is(serveErr, http.ErrServerClosed) {
		err = errors.Join(err, serveErr)
	}
	return err
}

// errorLog sends net/http's error log to klog.
type errorLog struct {
	logger klog.Logger
	trace  Trace
}

// Write logs a server error at V(2), because port scans cause many. It traces failed TLS
// handshakes.
func (l *errorLog) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "TLS handshake error") && l.trace.HandshakeFailed != nil {
		l.trace.HandshakeFailed()
	}
	l.logger.V(2).Info("Webhook HTTP server error", "says", strings.TrimSpace(string(line)))
	return len(line), nil
}
