package apiserver

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// dialTimeout matches the timeout of client-go's dialer.
const dialTimeout = 30 * time.Second

// network is the server's in-memory net.Listener. It tracks all open connections.
type network struct {
	accept chan net.Conn
	over   chan struct{}
	once   *sync.Once

	mu    *sync.Mutex
	down  *bool
	conns map[*conn]bool
}

func newNetwork() network {
	return network{
		accept: make(chan net.Conn), over: make(chan struct{}), once: new(sync.Once),
		mu: new(sync.Mutex), down: new(bool), conns: map[*conn]bool{},
	}
}

// Accept implements net.Listener.
func (n network) Accept() (net.Conn, error) {
	select {
	case c := <-n.accept:
		return c, nil
	case <-n.over:
		return nil, net.ErrClosed
	}
}

func (n network) Close() error {
	n.once.Do(func() { close(n.over) })
	return nil
}

func (n network) Addr() net.Addr { return &net.UnixAddr{Name: "apiserver"} }

// Down closes all connections and refuses new ones until Up is called.
func (s *Server) Down() {
	s.pipes.mu.Lock()
	*s.pipes.down = true
	broken := s.pipes.takeLocked(func(*conn) bool { return true })
	s.pipes.mu.Unlock()
	shut(broken)
}

// Up makes the server accept connections again.
func (s *Server) Up() {
	s.pipes.mu.Lock()
	defer s.pipes.mu.Unlock()
	*s.pipes.down = false
}

// takeLocked removes and returns the matching connections. The caller must close them.
func (n network) takeLocked(which func(*conn) bool) []*conn {
	var taken []*conn
	for c := range n.conns {
		if which(c) {
			taken = append(taken, c)
			delete(n.conns, c)
		}
	}
	return taken
}

func shut(conns []*conn) {
	for _, c := range conns {
		_ = c.Conn.Close()
		_ = c.near.Close()
	}
}

// A Link is the network path between one process and the server.
type Link struct {
	Actor string

	server *Server

	mu          sync.Mutex
	cut         bool
	severed     chan struct{} // closed by Disconnect
	partitioned chan struct{} // non-nil during a partition; closed by Heal
	stalled     chan struct{} // non-nil during a stall; closed by Resume
	trouble     time.Time     // when a partition or stall last started or ended
	dials       int
}

// Connect returns a new Link. The actor name must be unique to the process.
func (s *Server) Connect(actor string) *Link {
	return &Link{Actor: actor, server: s, severed: make(chan struct{})}
}

// Dial opens a connection to the server. Use it as the DialContext of an http.Transport.
func (l *Link) Dial(ctx context.Context, _, _ string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	l.mu.Lock()
	l.dials++
	l.mu.Unlock()
	if err := l.awaitReachable(ctx); err != nil {
		return nil, err
	}
	n := l.server.pipes
	n.mu.Lock()
	down := *n.down
	n.mu.Unlock()
	if down || l.isCut() {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	near, far := net.Pipe()
	c := &conn{Conn: far, near: near, link: l}
	n.mu.Lock()
	n.conns[c] = true
	n.mu.Unlock()
	select {
	case n.accept <- c:
		return near, nil
	case <-n.over:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// Dials returns the number of connection attempts.
func (l *Link) Dials() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.dials
}

// awaitReachable blocks while the link is partitioned or stalled.
func (l *Link) awaitReachable(ctx context.Context) error {
	l.mu.Lock()
	partitioned := l.partitioned
	if partitioned == nil {
		partitioned = l.stalled
	}
	l.mu.Unlock()
	if partitioned == nil {
		return nil
	}
	select {
	case <-partitioned:
		return nil
	case <-l.severed:
		return net.ErrClosed
	case <-ctx.Done():
		return &net.OpError{Op: "dial", Net: "tcp", Err: os.ErrDeadlineExceeded}
	}
}

// Partition silently drops all traffic in both directions until Heal is called.
func (l *Link) Partition() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trouble = time.Now()
	if l.partitioned == nil {
		l.partitioned = make(chan struct{})
	}
}

// Heal ends a network partition. A connection breaks if data was sent on it during the partition.
func (l *Link) Heal() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trouble = time.Now()
	if l.partitioned != nil {
		close(l.partitioned)
		l.partitioned = nil
	}
}

// Stall delays all traffic until Resume is called. No data is lost.
func (l *Link) Stall() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trouble = time.Now()
	if l.stalled == nil {
		l.stalled = make(chan struct{})
	}
}

// Resume ends a Stall.
func (l *Link) Resume() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trouble = time.Now()
	if l.stalled != nil {
		close(l.stalled)
		l.stalled = nil
	}
}

// disruptedSince reports whether the link was disconnected, partitioned or stalled at any time since t.
func (l *Link) disruptedSince(t time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cut || l.partitioned != nil || l.stalled != nil || l.trouble.After(t)
}

// awaitResume blocks while the link is stalled.
func (l *Link) awaitResume() {
	l.mu.Lock()
	stalled := l.stalled
	l.mu.Unlock()
	if stalled == nil {
		return
	}
	select {
	case <-stalled:
	case <-l.severed:
	}
}

// Disconnect permanently closes all connections of the link, as if the process had been killed.
func (l *Link) Disconnect() {
	l.mu.Lock()
	if !l.cut {
		l.cut = true
		close(l.severed)
	}
	l.mu.Unlock()
	n := l.server.pipes
	n.mu.Lock()
	broken := n.takeLocked(func(c *conn) bool { return c.link == l })
	n.mu.Unlock()
	shut(broken)
}

func (l *Link) isCut() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.cut
}

// conn is the server's end of a connection.
type conn struct {
	net.Conn

	near net.Conn
	link *Link
}

var errLost = errors.New("data lost in a network partition")

func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if err == nil { // a stall delays data, but not EOF
		c.link.awaitResume()
	}
	if c.awaitHeal() {
		return 0, errLost
	}
	return n, err
}

func (c *conn) Write(p []byte) (int, error) {
	c.link.awaitResume()
	if c.awaitHeal() {
		return 0, errLost
	}
	return c.Conn.Write(p)
}

// awaitHeal blocks during a partition, and reports whether there was one.
func (c *conn) awaitHeal() bool {
	c.link.mu.Lock()
	partitioned := c.link.partitioned
	c.link.mu.Unlock()
	if partitioned == nil {
		return false
	}
	select {
	case <-partitioned:
	case <-c.link.severed:
	}
	return true
}

func (c *conn) Close() error {
	n := c.link.server.pipes
	n.mu.Lock()
	delete(n.conns, c)
	n.mu.Unlock()
	return c.Conn.Close()
}
