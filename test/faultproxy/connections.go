package faultproxy

import (
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
)

// RefuseConnections resets existing connections, and refuses new ones until AcceptConnections is called.
func (p *Proxy) RefuseConnections() (err error) {
	p.mu.Lock()
	if p.listener != nil {
		p.port, err = reservePort(p.listener)
		p.listener = nil
	}
	p.mu.Unlock()
	p.Reset()
	return err
}

// AcceptConnections makes new connections work again after RefuseConnections or BlackHole.
func (p *Proxy) AcceptConnections() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.blackHole = false
	if p.listener != nil {
		return nil
	}
	l, err := p.port.listen()
	if err != nil {
		return err
	}
	p.serveLocked(l)
	return nil
}

// Reset closes every connection with a TCP RST.
func (p *Proxy) Reset() {
	for _, c := range p.connections() {
		c.reset()
	}
}

// Silence leaves the existing connections half-open: it drops their traffic without closing them. New connections work.
func (p *Proxy) Silence() {
	for _, c := range p.connections() {
		c.silent.Store(true)
	}
}

// BlackHole is like Silence, but also drops the traffic of new connections until AcceptConnections is called.
func (p *Proxy) BlackHole() {
	p.mu.Lock()
	p.blackHole = true
	p.mu.Unlock()
	p.Silence()
}

func (p *Proxy) connections() []*conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Collect(maps.Keys(p.conns))
}

// serveLocked serves a listener's connections until the listener is closed.
func (p *Proxy) serveLocked(l net.Listener) {
	p.listener, p.port = l, noPort
	p.serving.Go(func() { p.server.ServeTLS(trackingListener{l, p}, "", "") }) //nolint:errcheck // ServeTLS always returns an error
}

// A trackingListener registers its connections with a Proxy, so that the Proxy can break them.
type trackingListener struct {
	net.Listener

	proxy *Proxy
}

func (l trackingListener) Accept() (net.Conn, error) {
	accepted, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: accepted, proxy: l.proxy, closed: make(chan struct{})}
	l.proxy.mu.Lock()
	defer l.proxy.mu.Unlock()
	c.silent.Store(l.proxy.blackHole)
	l.proxy.conns[c] = true
	return c, nil
}

// A conn is a connection that can be silenced: reads then block, and writes are discarded.
type conn struct {
	net.Conn

	proxy     *Proxy
	silent    atomic.Bool
	closeOnce sync.Once
	closed    chan struct{}
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if err == nil && c.silent.Load() {
		<-c.closed
		return 0, net.ErrClosed
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) {
	if c.silent.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// Close closes the connection, and unblocks a silenced Read.
func (c *conn) Close() error {
	c.closeOnce.Do(func() {
		close(c.closed)
		c.proxy.mu.Lock()
		defer c.proxy.mu.Unlock()
		delete(c.proxy.conns, c)
	})
	return c.Conn.Close()
}

func (c *conn) reset() {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		tcp.SetLinger(0) //nolint:errcheck // the connection is about to be closed
	}
	c.Close() //nolint:errcheck // the connection is being broken on purpose
}
