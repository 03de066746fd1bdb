package faultproxy

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"syscall"
	"time"

	"millrace/test/simulation/apiserver"
)

// errBroken is returned when an injected fault aborts a response.
var errBroken = errors.New("response aborted by an injected fault")

// errLate means that no watch event arrived before the timeout.
var errLate = errors.New("timed out waiting for a watch event")

// deliveryDelay is the wait between sending a response and killing the client, so that the response arrives first.
const deliveryDelay = 50 * time.Millisecond

// A call holds the state of one in-flight request.
type call struct {
	proxy *Proxy
	fault Fault
	x     *Exchange
	conn  *conn
}

type callKey struct{}
type connKey struct{}

// withConn stores the underlying TCP connection in the request context, so that a fault can reset it.
func withConn(ctx context.Context, c net.Conn) context.Context {
	if over, ok := c.(*tls.Conn); ok {
		c = over.NetConn()
	}
	return context.WithValue(ctx, connKey{}, c)
}

// enter registers a handler, or returns false after shutdown. An accepted connection can deliver a request after
// the server has closed, and adding to the WaitGroup at that point would race with Wait in Run.
func (p *Proxy) enter() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.over {
		p.serving.Add(1)
	}
	return !p.over
}

// serve forwards a request and injects the fault that matches it, if any.
func (p *Proxy) serve(w http.ResponseWriter, r *http.Request) {
	if !p.enter() {
		panic(http.ErrAbortHandler)
	}
	defer p.serving.Done()
	body, err := readBody(r)
	if err != nil {
		panic(http.ErrAbortHandler) // the client disconnected while sending the body
	}
	c := p.begin(r, body)
	defer p.note(func() { c.x.Ended = time.Now() })
	defer func() {
		// Handlers abort a response by panicking with http.ErrAbortHandler.
		if broken := recover(); broken != nil {
			p.note(func() { c.x.Ended, c.x.Lost = time.Now(), true })
			panic(broken)
		}
	}()
	c.before(r.Context())
	if e := c.fault.Reject; e != nil {
		code := refuse(w, e)
		p.note(func() { c.x.Code = code })
		return
	}
	if c.fault.Query != nil {
		q := r.URL.Query()
		c.fault.Query(q)
		r.URL.RawQuery = q.Encode()
	}
	if c.fault.Garble != nil || c.x.Verb == "watch" {
		// Disable compression, because the proxy must parse this response. Kubernetes 1.37 also compresses streaming lists.
		r.Header.Set("Accept-Encoding", "identity")
	}
	p.reverse.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), callKey{}, c)))
	if c.fault.Kill == apiserver.AfterResponse {
		http.NewResponseController(w).Flush() //nolint:errcheck // the client is about to be killed
		pause(context.Background(), deliveryDelay)
		c.kill()
	}
}

func (p *Proxy) begin(r *http.Request, body []byte) *call {
	c := &call{proxy: p, x: &Exchange{Request: parseRequest(r, body), Sent: time.Now()}}
	c.conn, _ = r.Context().Value(connKey{}).(*conn)
	c.x.Actor = p.cfg.Actor
	if c.x.IsWrite() {
		c.x.UID, c.x.ResourceVersion = preconditions(c.x.Verb, body)
	}
	if c.x.Verb == "patch" {
		c.x.Body = body
	}
	p.note(func() {
		p.counts[c.x.Request]++
		c.x.Nth = p.counts[c.x.Request]
		p.exchanges = append(p.exchanges, c.x)
	})
	fault, ok := p.request(c.x.Request)
	if ok {
		c.fault = fault
		p.note(func() { c.x.Fault = fault.Fault })
	}
	return c
}

// before injects the faults that apply before the request reaches the server.
func (c *call) before(ctx context.Context) {
	pause(ctx, c.fault.RequestDelay)
	if c.fault.Kill == apiserver.BeforeActing {
		c.kill()
	}
	if c.fault.Lose == apiserver.BeforeActing {
		c.lose(ctx)
	}
}

// kill signals the client process. After SIGKILL, it also aborts the response.
func (c *call) kill() {
	signal := c.fault.Signal
	if signal == 0 {
		signal = syscall.SIGKILL
	}
	c.proxy.cfg.Signal(signal)
	if signal == syscall.SIGKILL {
		panic(http.ErrAbortHandler)
	}
}

// lose resets the connection or, for a Hang fault, blocks until the client gives up.
func (c *call) lose(ctx context.Context) {
	if c.fault.Hang {
		<-ctx.Done()
	} else if c.conn != nil {
		c.conn.reset()
	}
	panic(http.ErrAbortHandler)
}

// modifyResponse records the server's response and injects the faults that apply to it.
func modifyResponse(resp *http.Response) error {
	ctx := resp.Request.Context()
	c := ctx.Value(callKey{}).(*call) //nolint:forcetypeassert // serve always sets this value
	c.proxy.note(func() { c.x.Code = resp.StatusCode })
	if c.x.IsWrite() {
		if err := c.committed(resp); err != nil {
			return err
		}
	}
	if c.fault.Kill == apiserver.BeforeResponse {
		c.kill()
	}
	if c.fault.Lose == apiserver.BeforeResponse {
		c.lose(ctx)
	}
	pause(ctx, c.fault.ResponseDelay)
	switch {
	case c.x.Verb == "watch" && resp.StatusCode == http.StatusOK:
		resp.Body = newStream(ctx, c, resp)
	case c.fault.Garble != nil:
		body, err := io.ReadAll(resp.Body)
		resp.Body.Close() //nolint:errcheck // the body has been read
		if err != nil {
			return err
		}
		body = c.fault.Garble(body)
		resp.Body = io.NopCloser(bytes.NewReader(body))
		resp.ContentLength = int64(len(body))
		resp.Header.Set("Content-Length", strconv.Itoa(len(body)))
	}
	if c.fault.BytesPerSecond > 0 {
		resp.Body = &throttledReader{ReadCloser: resp.Body, ctx: ctx, rate: c.fault.BytesPerSecond, slow: c.fault.Slow}
	}
	return nil
}

// committed reads the API server's whole response to a write request, and records the object's new resourceVersion.
func (c *call) committed(resp *http.Response) error {
	body, err := io.ReadAll(resp.Body)
	resp.Body.Close() //nolint:errcheck // the body has been read
	if err != nil {
		return err
	}
	resp.Body = io.NopCloser(bytes.NewReader(body))
	if resp.Header.Get("Content-Encoding") == "" {
		c.proxy.note(func() { c.x.Version = metadata(body).ResourceVersion })
	}
	return nil
}

// onUpstreamError resets the client's connection when the API server does not respond.
func onUpstreamError(_ http.ResponseWriter, r *http.Request, _ error) {
	if c, ok := r.Context().Value(callKey{}).(*call); ok && c.conn != nil && r.Context().Err() == nil {
		c.conn.reset()
	}
	panic(http.ErrAbortHandler)
}

// pause sleeps for d, or until ctx is cancelled.
func pause(ctx context.Context, d time.Duration) {
	if d <= 0 {
		return
	}
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
