package faultproxy

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync"
	"time"
)

// A Proxy forwards requests to an API server. It is safe for concurrent use.
type Proxy struct {
	// URL is the address that the client should use as its API server.
	URL string
	// CA is the certificate authority that signed the proxy's initial serving certificate.
	CA *CA

	upstream  *url.URL
	transport http.RoundTripper
	server    *http.Server
	serving   sync.WaitGroup

	mu          sync.Mutex
	certificate *tls.Certificate
	listener    net.Listener // nil while connections are refused
	port        port         // reserves the address while connections are refused
	blackHole   bool         // silence new connections
	conns       map[*conn]bool
	exchanges   []Exchange
	hooks       map[Request]func()
}

// Start starts a Proxy on a loopback port. The transport argument must trust the API server's CA. The transport needs no credentials,
// because the proxy forwards the client's token.
func Start(ctx context.Context, upstream *url.URL, transport http.RoundTripper) (*Proxy, error) {
	ca, err := NewCA()
	if err != nil {
		return nil, err
	}
	p := &Proxy{CA: ca, upstream: upstream, transport: transport, conns: map[*conn]bool{}, hooks: map[Request]func(){}}
	if err := p.Present(ca, time.Now().Add(24*time.Hour)); err != nil {
		return nil, err
	}
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p.URL = "https://" + l.Addr().String()
	p.server = &http.Server{
		Handler:           http.HandlerFunc(p.forward),
		TLSConfig:         &tls.Config{GetCertificate: p.currentCertificate, MinVersion: tls.VersionTLS12},
		ReadHeaderTimeout: time.Minute,
		ErrorLog:          log.New(io.Discard, "", 0), // connections fail on purpose
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.serveLocked(l)
	return p, nil
}

// Close stops the proxy and resets its connections.
func (p *Proxy) Close() error {
	p.Reset()
	err := p.server.Close()
	p.serving.Wait()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.port.release()
	return err
}

// Present replaces the proxy's serving certificate for new connections. The new certificate is signed by ca and expires at the given time.
func (p *Proxy) Present(ca *CA, until time.Time) error {
	certificate, err := ca.Sign(until)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.certificate = certificate
	return nil
}

func (p *Proxy) currentCertificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.certificate, nil
}

// BeforeResponse registers a hook for the next request that equals r. The proxy calls the hook once, after the API server responds
// and before the client receives the response. With [Proxy.Reset] as the hook, the client cannot know that its write was applied.
func (p *Proxy) BeforeResponse(r Request, hook func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.hooks[r] = hook
}

// Exchanges returns a copy of the recorded requests, in arrival order.
func (p *Proxy) Exchanges() []Exchange {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.exchanges)
}

// forward records a request and passes it to the API server.
func (p *Proxy) forward(w http.ResponseWriter, r *http.Request) {
	exchange := Exchange{Request: parseRequest(r), Sent: time.Now()}
	if exchange.Verb == "patch" {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			panic(http.ErrAbortHandler) // the client disconnected while sending the body
		}
		exchange.Patch, r.Body = body, io.NopCloser(bytes.NewReader(body))
	}
	index := p.record(exchange)
	reverse := httputil.ReverseProxy{
		Rewrite:       func(r *httputil.ProxyRequest) { r.SetURL(p.upstream) },
		Transport:     p.transport,
		FlushInterval: -1, // forward each watch event immediately
		ErrorLog:      p.server.ErrorLog,
		ModifyResponse: func(response *http.Response) error {
			if hook := p.recordResponse(index, response.StatusCode); hook != nil {
				hook()
			}
			return nil
		},
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) {
			if r.Context().Err() == nil {
				p.Reset() // the API server is down, so reset the client's connections to make the outage visible
			}
			panic(http.ErrAbortHandler)
		},
	}
	reverse.ServeHTTP(w, r)
}

// record appends an exchange, and returns its index.
func (p *Proxy) record(e Exchange) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.exchanges = append(p.exchanges, e)
	return len(p.exchanges) - 1
}

// recordResponse sets the status code of an exchange. It removes and returns the request's BeforeResponse hook, if any.
func (p *Proxy) recordResponse(index, code int) (hook func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	exchange := &p.exchanges[index]
	exchange.Code = code
	hook = p.hooks[exchange.Request]
	delete(p.hooks, exchange.Request)
	return hook
}
