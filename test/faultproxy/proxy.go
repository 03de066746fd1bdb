package faultproxy

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"syscall"
	"time"

	"millrace/test/simulation/apiserver"
)

// Config configures a Proxy.
type Config struct {
	// Server is the API server's URL. Transport must trust its CA, but needs no credentials because the client's are forwarded.
	Server    *url.URL
	Transport http.RoundTripper
	// Listener accepts the client's connections. The Proxy takes ownership of it.
	Listener net.Listener
	// Actor is an optional name for the client in recorded exchanges.
	Actor string
	// Signal sends a signal to the client process and, for SIGKILL, waits for the exit. It is needed only for faults that signal the client.
	Signal func(syscall.Signal)
}

// A Proxy forwards requests to an API server and injects faults. It is safe for concurrent use.
type Proxy struct {
	cfg       Config
	authority *CA
	listener  *faultListener
	reverse   *httputil.ReverseProxy

	serving sync.WaitGroup // counts the running handlers

	mu          sync.Mutex
	over        bool // the proxy has shut down and aborts new requests
	certificate *tls.Certificate
	plan        []*activeFault
	exchanges   []*Exchange
	counts      map[apiserver.Request]int
	changed     chan struct{} // closed and replaced whenever exchanges changes
}

// New creates a Proxy with its own CA and server certificate.
func New(cfg Config) (*Proxy, error) {
	authority, err := NewCA()
	if err != nil {
		return nil, fmt.Errorf("create the proxy: %w", err)
	}
	p := &Proxy{
		cfg: cfg, authority: authority, listener: newFaultListener(cfg.Listener),
		counts: map[apiserver.Request]int{}, changed: make(chan struct{}),
	}
	p.reverse = &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(cfg.Server)
		},
		Transport:      cfg.Transport,
		FlushInterval:  -1, // forward each watch event immediately
		ModifyResponse: modifyResponse,
		ErrorHandler:   onUpstreamError,
		ErrorLog:       log.New(io.Discard, "", 0), // errors are injected on purpose and recorded in exchanges
	}
	return p, p.Present(authority, time.Now().Add(24*time.Hour))
}

// URL returns the address that the client should use as its API server.
func (p *Proxy) URL() string { return "https://" + p.listener.address }

// CABundle returns the PEM certificate of the CA that signed the proxy's initial certificate.
func (p *Proxy) CABundle() []byte { return p.authority.PEM() }

func (p *Proxy) presented(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.certificate, nil
}

// Run serves until ctx is cancelled, and then waits for all handlers. Call it only once.
func (p *Proxy) Run(ctx context.Context) error {
	server := &http.Server{
		Handler:           http.HandlerFunc(p.serve),
		TLSConfig:         &tls.Config{GetCertificate: p.presented, MinVersion: tls.VersionTLS12},
		ReadHeaderTimeout: time.Minute,
		ErrorLog:          log.New(io.Discard, "", 0),
		ConnContext:       withConn,
		BaseContext:       func(net.Listener) context.Context { return ctx },
	}
	defer context.AfterFunc(ctx, func() {
		p.listener.Close() //nolint:errcheck // shutting down
		p.listener.reset()
		server.Close() //nolint:errcheck // shutting down
	})()
	err := server.ServeTLS(p.listener, "", "")
	p.note(func() { p.over = true })
	p.serving.Wait()
	if ctx.Err() == nil {
		return fmt.Errorf("proxy at %s: %w", p.listener.address, err)
	}
	return nil
}

// Plan activates faults. If several match a request, the first one applies. The returned function deactivates them
// and reports how many times each was injected.
func (p *Proxy) Plan(faults ...Fault) (end func() []int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	added := make([]*activeFault, len(faults))
	for i, f := range faults {
		added[i] = &activeFault{Fault: f}
	}
	p.plan = append(p.plan, added...)
	return func() []int {
		p.mu.Lock()
		defer p.mu.Unlock()
		hits := make([]int, len(added))
		for i, f := range added {
			f.ended = true
			hits[i] = f.hits
		}
		return hits
	}
}

// RefuseConnections resets existing connections and refuses new ones until AcceptConnections is called.
func (p *Proxy) RefuseConnections() error { return p.listener.shut() }

// AcceptConnections makes new connections work again after RefuseConnections or Silence.
func (p *Proxy) AcceptConnections() error { return p.listener.open() }

// Reset closes every connection with a TCP RST.
func (p *Proxy) Reset() { p.listener.reset() }

// Silence drops all traffic on existing connections without closing them.
// With all=true, it also drops traffic on new connections until AcceptConnections is called.
func (p *Proxy) Silence(all bool) { p.listener.silence(all) }

// Exchanges returns a copy of the recorded requests, in arrival order.
func (p *Proxy) Exchanges() []Exchange {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := make([]Exchange, len(p.exchanges))
	for i, x := range p.exchanges {
		all[i] = *x
	}
	return all
}

// Matching returns the recorded requests that the selector matches, ignoring its From, To and Event.
func (p *Proxy) Matching(on Selector) []Exchange {
	var some []Exchange
	for _, x := range p.Exchanges() {
		if on.Matches(x.Request) {
			some = append(some, x)
		}
	}
	return some
}

// Await blocks until the recorded requests satisfy the condition, or until ctx is cancelled.
func (p *Proxy) Await(ctx context.Context, condition func([]Exchange) bool) error {
	for {
		p.mu.Lock()
		changed := p.changed
		p.mu.Unlock()
		if condition(p.Exchanges()) {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// note runs the callback under the lock and notifies the callers of Await.
func (p *Proxy) note(change func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	change()
	close(p.changed)
	p.changed = make(chan struct{})
}

// request returns the fault to inject into a request, if any.
func (p *Proxy) request(r apiserver.Request) (Fault, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.plan {
		if f.On.Event == "" && f.On.Matches(r) && f.turn() {
			return f.Fault, true
		}
	}
	return Fault{}, false
}

// event returns the fault to inject into a watch event, if any.
func (p *Proxy) event(e Event) (Fault, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, f := range p.plan {
		if f.On.Event != "" && f.On.event(e) && f.turn() {
			return f.Fault, true
		}
	}
	return Fault{}, false
}
