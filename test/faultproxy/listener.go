package faultproxy

import (
	"errors"
	"net"
	"sync"
)

// A faultListener can stop and resume listening at the same address, and can reset or blackhole its connections.
type faultListener struct {
	address string

	mu       sync.Mutex
	changed  chan struct{} // closed and replaced whenever listening stops or resumes
	listener net.Listener  // nil while connections are refused
	port     port          // reserves the address while connections are refused
	closed   bool
	quiet    bool // blackhole new connections too
	conns    map[*conn]bool
}

func newFaultListener(l net.Listener) *faultListener {
	return &faultListener{address: l.Addr().String(), listener: l, changed: make(chan struct{}), conns: map[*conn]bool{}}
}

// Accept implements net.Listener. It blocks while connections are being refused.
func (d *faultListener) Accept() (net.Conn, error) {
	for {
		l, changed, closed := d.now()
		switch {
		case closed:
			return nil, net.ErrClosed
		case l == nil:
			<-changed
			continue
		}
		c, err := l.Accept()
		if err == nil {
			return d.admit(c), nil
		}
		if now, _, _ := d.now(); now == l && !errors.Is(err, net.ErrClosed) {
			return nil, err
		}
	}
}

func (d *faultListener) now() (l net.Listener, changed chan struct{}, closed bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.listener, d.changed, d.closed
}

func (d *faultListener) admit(c net.Conn) net.Conn {
	d.mu.Lock()
	defer d.mu.Unlock()
	admitted := &conn{Conn: c, listener: d, silent: make(chan struct{}), over: make(chan struct{})}
	d.conns[admitted] = true
	if d.quiet {
		close(admitted.silent)
	}
	return admitted
}

// Close implements net.Listener. It leaves accepted connections for the server to close.
func (d *faultListener) Close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.closed {
		return nil
	}
	d.closed = true
	defer d.notifyLocked()
	if d.listener == nil {
		d.port.release()
		return nil
	}
	err := d.listener.Close()
	d.listener = nil
	return err
}

func (d *faultListener) shutLocked() (err error) {
	if d.closed || d.listener == nil {
		return nil
	}
	d.port, err = reservePort(d.listener)
	d.listener = nil
	d.notifyLocked()
	return err
}

func (d *faultListener) notifyLocked() {
	close(d.changed)
	d.changed = make(chan struct{})
}

// Addr implements net.Listener.
func (d *faultListener) Addr() net.Addr {
	a, err := net.ResolveTCPAddr("tcp", d.address)
	if err != nil {
		return &net.TCPAddr{}
	}
	return a
}

// shut refuses new connections and resets the existing ones.
func (d *faultListener) shut() error {
	d.mu.Lock()
	err := d.shutLocked()
	d.mu.Unlock()
	d.reset()
	return err
}

// open resumes accepting connections.
func (d *faultListener) open() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.quiet = false
	if d.closed || d.listener != nil {
		return nil
	}
	l, err := d.port.listen()
	if err != nil {
		return err
	}
	d.listener = l
	d.notifyLocked()
	return nil
}

// reset closes all connections with a TCP RST.
func (d *faultListener) reset() {
	for _, c := range d.all() {
		c.reset()
	}
}

// silence drops all traffic on existing connections without closing them.
// With all=true, it also drops traffic on new connections until open is called.
func (d *faultListener) silence(all bool) {
	d.mu.Lock()
	d.quiet = all
	d.mu.Unlock()
	for _, c := range d.all() {
		c.silence()
	}
}

func (d *faultListener) all() []*conn {
	d.mu.Lock()
	defer d.mu.Unlock()
	all := make([]*conn, 0, len(d.conns))
	for c := range d.conns {
		all = append(all, c)
	}
	return all
}

// A conn is a connection that can be blackholed: reads then block and writes are discarded.
type conn struct {
	net.Conn

	listener *faultListener
	once     sync.Once
	silent   chan struct{} // closed when the connection is blackholed
	over     chan struct{} // closed by Close
	mu       sync.Mutex
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	select {
	case <-c.silent:
		if err == nil {
			<-c.over
			return 0, net.ErrClosed
		}
	default:
	}
	return n, err
}

func (c *conn) Write(b []byte) (int, error) {
	select {
	case <-c.silent:
		return len(b), nil
	default:
		return c.Conn.Write(b)
	}
}

func (c *conn) silence() {
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.silent:
	default:
		close(c.silent)
	}
}

func (c *conn) reset() {
	if tcp, ok := c.Conn.(*net.TCPConn); ok {
		tcp.SetLinger(0) //nolint:errcheck // the connection is about to be closed
	}
	c.Close() //nolint:errcheck // the connection is being broken on purpose
}

// Close closes the connection and unblocks a blackholed Read.
func (c *conn) Close() error {
	c.once.Do(func() {
		close(c.over)
		c.listener.mu.Lock()
		delete(c.listener.conns, c)
		c.listener.mu.Unlock()
	})
	return c.Conn.Close()
}
