package layers

import (
	"context"
	"net"
	"net/http"
	"time"
)

// stallTimeout is how long a connection may stall before it fails. It is long, because a registry sends nothing while it stores a large layer.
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

// A timedConn extends its read and write deadlines on each read or write. A write must extend the read deadline too, because
// net/http is already blocked reading the response while it uploads the request.
type timedConn struct{ net.Conn }

func (c timedConn) Read(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout)) // if SetDeadline fails, the Read below fails too
	return c.Conn.Read(p)
}

func (c timedConn) Write(p []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout))
	return c.Conn.Write(p)
}
