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

	slots  chan struct{} // semaphore with one token per open connection
	closed chan struct{} // closed when the listener closes
	close  func() error
}

func newLimitListener(listener net.Listener, maxConns int) *limitListener {
	closed := make(chan struct{})
	return &limitListener{Listener: listener, slots: make(chan struct{}, maxConns), closed: closed, close: sync.OnceValue(func() error {
		close(closed)
		return listener.Close()
	})}
}

// Accept implements net.Listener.
func (l *limitListener) Accept() (net.Conn, error) {
	select {
	case l.slots <- struct{}{}:
	case <-l.closed:
		return nil, net.ErrClosed
	}
	conn, err := l.Listener.Accept()
	if err != nil {
		<-l.slots
		return nil, err
	}
	return &limitedConn{conn, sync.OnceValue(func() error {
		defer func() { <-l.slots }()
		return conn.Close()
	})}, nil
}

// Close implements net.Listener.
func (l *limitListener) Close() error { return l.close() }

type limitedConn struct {
	net.Conn

	close func() error
}

// Close implements net.Conn.
func (c *limitedConn) Close() error { return c.close() }
