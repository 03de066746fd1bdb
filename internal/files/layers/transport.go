package layers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// stallTimeout is how long a connection may stall before it fails. It is long, because a registry sends nothing while it stores a large layer.
	stallTimeout = 3 * time.Minute
	dialTimeout  = 30 * time.Second
	// minStoreRate, in bytes per second, gives the time for which a registry may be silent after an upload.
	minStoreRate = 1 << 20
)

// newTransport returns a transport whose requests fail if they stall. Otherwise only the task's timeout would end them.
// Connection describes maxSilence.
func newTransport(dial func(ctx context.Context, network, address string) (net.Conn, error), maxSilence time.Duration) *http.Transport {
	limit := &stallLimit{maxSilence: maxSilence}
	return &http.Transport{
		Proxy: http.ProxyFromEnvironment, IdleConnTimeout: limit.current() / 2,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			if err, ok := limit.silent.Load(address); ok {
				return nil, err.(error) //nolint:forcetypeassert // note stores only errors
			}
			ctx, cancel := context.WithTimeout(ctx, min(dialTimeout, limit.current()))
			defer cancel()
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, limit.note(address, err)
			}
			return timedConn{conn, address, limit}, nil
		},
	}
}

// A stallLimit is shared by the connections of one transport.
type stallLimit struct {
	maxSilence time.Duration
	sent       atomic.Int64
	silent     sync.Map // the silenceError of each address that has timed out; empty without maxSilence
}

func (l *stallLimit) current() time.Duration {
	if l.maxSilence == 0 {
		return stallTimeout
	}
	return min(stallTimeout, l.maxSilence+time.Duration(l.sent.Load()/minStoreRate)*time.Second)
}

// note remembers a timeout, so that neither a retry nor another cache waits for the same address again.
func (l *stallLimit) note(address string, err error) error {
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() && l.maxSilence > 0 {
		err = silenceError{address, l.current()}
		l.silent.Store(address, err)
	}
	return err
}

type silenceError struct {
	address string
	waited  time.Duration
}

func (e silenceError) Error() string {
	return fmt.Sprintf("%s was silent for %s; check the server, and that pods can reach it", e.address, e.waited)
}

// A timedConn extends its read and write deadlines on each read or write. A write must extend the read deadline too, because
// net/http is already blocked reading the response while it uploads the request.
type timedConn struct {
	net.Conn

	address string
	limit   *stallLimit
}

func (c timedConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(c.limit.current())) // if SetDeadline fails, the Read below fails too
	n, err := c.Conn.Read(p)
	return n, c.limit.note(c.address, err)
}

func (c timedConn) Write(p []byte) (int, error) {
	c.limit.sent.Add(int64(len(p)))
	_ = c.SetDeadline(time.Now().Add(c.limit.current()))
	n, err := c.Conn.Write(p)
	return n, c.limit.note(c.address, err)
}
