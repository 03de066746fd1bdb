package layers

import (
	"context"
	"net"
	"net/http"
	"time"
)

// stallTimeout is how long a connection may move no bytes. A registry is silent while it stores a large layer.
const stallTimeout = 3 * time.Minute

// newTransport returns a transport whose requests fail if they stall. Otherwise only the task's timeout would end them.
func newTransport(dial func(ctx context.Context, network, address string) (net.Conn, error)) *http.Transport {
	return &http.Transport{
		Proxy: http.ProxyFromEnvironment, IdleConnTimeout: stallTimeout / 2,
		DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := dial(ctx, network, address)
			if err != nil {
				return nil, err
			}
			return timedConn{conn}, nil
		},
	}
}

// A timedConn extends both deadlines on each read or write. A write must extend the read deadline too, because the read of
// the response is already waiting during an upload.
type timedConn struct{ net.Conn }

func (c timedConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout)) // if it fails, so does the read
	return c.Conn.Read(p)
}

func (c timedConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout))
	return c.Conn.Write(p)
}
