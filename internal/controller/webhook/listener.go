package webhook

import (
	"net"
	"sync"
)

// maxConnections limits concurrent connections; further clients wait in the accept queue. One
// connection takes up to 118 KiB, so the total stays under 120 MiB.
const maxConnections = 1000

type limitListener struct {
	net.Listener

	connSlots chan struct{} // semaphore with one token per open connection
	closed    chan struct{} // closed when the listener closes
	closeOnce func() error
}

func newLimitListener(listener net.Listener, maxConns int) *limitListener {
	closed := make(chan struct{})
	return &limitListener{Listener: listener, connSlots: make(chan struct{}, maxConns), closed: closed, closeOnce: sync.OnceValue(func() error {
		close(closed)
		return listener.Close()
	})}
}

// Accept waits until fewer connections than the limit are open, and then accepts the next one.
func (l *limitListener) Accept() (net.Conn, error) {
	select {
	case l.connSlots <- struct{}{}:
	case <-l.closed:
		return nil, net.ErrClosed
	}
	conn, err := l.Listener.Accept()
	if err != nil {
		<-l.connSlots
		return nil, err
	}
	return &limitedConn{conn, sync.OnceValue(func() error {
		defer func() { <-l.connSlots }()
		return conn.Close()
	})}, nil
}

// Close also ends an Accept that waits for a slot. It is idempotent.
func (l *limitListener) Close() error { return l.closeOnce() }

type limitedConn struct {
	net.Conn

	closeOnce func() error
}

// Close frees the connection's slot. It is idempotent.
func (c *limitedConn) Close() error { return c.closeOnce() }
