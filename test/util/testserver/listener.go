package testserver

import (
	"context"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"k8s.io/client-go/rest"
)

// A Listener is an in-memory net.Listener. A real socket would stop the clock of a testing/synctest bubble.
type Listener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
	down   atomic.Bool
}

// NewListener returns a Listener that accepts the connections of its Dial method.
func NewListener() *Listener {
	return &Listener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

// Serve serves handler in memory until the test ends.
func Serve(tb testing.TB, handler http.Handler) *Listener {
	tb.Helper()
	l, server := NewListener(), &http.Server{Handler: handler} //nolint:gosec // no timeouts, because tests make clients slow on purpose
	go func() { _ = server.Serve(l) }()
	tb.Cleanup(func() { _ = server.Close() })
	return l
}

// Config returns a client configuration for this listener, without a rate limit.
func (l *Listener) Config() *rest.Config {
	return &rest.Config{Host: "http://apiserver", Transport: &http.Transport{DialContext: l.Dial}, QPS: -1}
}

// SetDown makes Dial fail with ECONNREFUSED, or succeed again. Existing connections stay open.
func (l *Listener) SetDown(down bool) { l.down.Store(down) }

// Dial connects to the listener. Use it as the DialContext of an http.Transport.
func (l *Listener) Dial(ctx context.Context, _, _ string) (net.Conn, error) {
	if l.down.Load() {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	near, far := net.Pipe()
	select {
	case l.conns <- far:
		return near, nil
	case <-l.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Accept implements net.Listener.
func (l *Listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (l *Listener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements net.Listener.
func (l *Listener) Addr() net.Addr { return &net.UnixAddr{Name: "memory"} }
