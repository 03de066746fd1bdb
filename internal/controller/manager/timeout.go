package manager

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

// responseHeaderTimeout limits the wait for a response's headers. It is below the API server's own
// 60 s limit, so that several requests fit in one reconcile timeout (see reconcile.PoolConfig).
const responseHeaderTimeout = 45 * time.Second

var errResponseTimeout = errors.New("no answer from the API server within " + responseHeaderTimeout.String())

// withHeaderTimeout cancels a request whose response does not start in time. It does not limit the
// body, because a watch streams for minutes.
func withHeaderTimeout(next http.RoundTripper) http.RoundTripper { return headerTimeoutTransport{next} }

type headerTimeoutTransport struct{ next http.RoundTripper }

func (p headerTimeoutTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(req.Context())
	timer := time.AfterFunc(responseHeaderTimeout, func() { cancel(errResponseTimeout) })
	resp, err := p.next.RoundTrip(req.WithContext(ctx))
	if timer.Stop(); err != nil {
		if errors.Is(context.Cause(ctx), errResponseTimeout) {
			err = errResponseTimeout
		}
		cancel(nil)
		return nil, err
	}
	resp.Body = cancelOnClose{resp.Body, cancel}
	return resp, nil
}

// WrappedRoundTripper lets client-go reach the underlying transport.
func (p headerTimeoutTransport) WrappedRoundTripper() http.RoundTripper { return p.next }

// cancelOnClose keeps a request's context alive until the response body is closed.
type cancelOnClose struct {
	io.ReadCloser

	cancel context.CancelCauseFunc
}

func (b cancelOnClose) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
