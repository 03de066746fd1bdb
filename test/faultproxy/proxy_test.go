package faultproxy_test

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"millrace/test/faultproxy"
)

const pods = "/api/v1/namespaces/blue/pods"

// A fixture connects a client through the proxy to a server, over HTTP/2. The server responds with the request's URI
// and body. It then keeps a watch open.
type fixture struct {
	*faultproxy.Proxy

	t        *testing.T
	upstream *httptest.Server
	client   *http.Client
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	upstream := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = fmt.Fprintf(w, "%s %s\n", r.RequestURI, body)
		if r.URL.Query().Has("watch") {
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}
	}))
	upstream.EnableHTTP2 = true
	upstream.StartTLS()
	t.Cleanup(upstream.Close)
	address, err := url.Parse(upstream.URL)
	must(t, err)
	proxy, err := faultproxy.Start(t.Context(), address, upstream.Client().Transport)
	must(t, err)
	t.Cleanup(func() { must(t, proxy.Close()) })
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(proxy.CA.PEM())
	transport := &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{RootCAs: roots}}
	return &fixture{Proxy: proxy, t: t, upstream: upstream, client: &http.Client{Transport: transport, Timeout: time.Minute}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// send makes a request, and returns the first line of the response.
func (f *fixture) send(ctx context.Context, method, path, body string) (string, error) {
	f.t.Helper()
	request, err := http.NewRequestWithContext(ctx, method, f.URL+path, strings.NewReader(body))
	must(f.t, err)
	response, err := f.client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.ProtoMajor != 2 {
		f.t.Errorf("%s %s used %s, want HTTP/2", method, path, response.Proto)
	}
	return bufio.NewReader(response.Body).ReadString('\n')
}

func (f *fixture) get() error {
	f.t.Helper()
	_, err := f.send(f.t.Context(), http.MethodGet, pods, "")
	return err
}

// wantReachable checks that a request through the proxy succeeds. It tries twice, because the first request may reuse a broken connection.
func (f *fixture) wantReachable(when string) {
	f.t.Helper()
	if f.get() == nil {
		return
	}
	if err := f.get(); err != nil {
		f.t.Errorf("GET %s: %v, want a response", when, err)
	}
}

func (f *fixture) wantNoResponse(when string) {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), time.Second/2)
	defer cancel()
	if _, err := f.send(ctx, http.MethodGet, pods, ""); !errors.Is(err, context.DeadlineExceeded) {
		f.t.Errorf("GET %s: got error %v, want a timeout", when, err)
	}
}

// Guarantee 1: requests pass unchanged, and an open watch delivers its data.
// Guarantee 4: every request is recorded.
func TestRequestsAreForwardedAndRecorded(t *testing.T) {
	f := newFixture(t)
	for i, c := range []struct{ method, path, body, want string }{
		{"GET", pods + "/a?x=1", "", "get pods blue/a → 200"},
		{"GET", pods, "", "list pods blue/ → 200"},
		{"GET", "/api/v1/pods?watch=true", "", "watch pods / → 200"},
		{"POST", pods, "{}", "create pods blue/ → 200"},
		{"PUT", pods + "/a", "{}", "update pods blue/a → 200"},
		{"DELETE", "/api/v1/namespaces/blue", "", "delete namespaces /blue → 200"},
		{"PATCH", "/apis/tekton.dev/v1/namespaces/blue/taskruns/a/status", "{}", "patch taskruns/status blue/a → 200{}"},
		{"GET", "/version", "", "get /version / → 200"},
	} {
		got, err := f.send(t.Context(), c.method, c.path, c.body)
		if want := c.path + " " + c.body + "\n"; err != nil || got != want {
			t.Fatalf("%s %s returned %q, %v; want %q", c.method, c.path, got, err, want)
		}
		exchange := f.Exchanges()[i]
		if got := exchange.String() + string(exchange.Patch); got != c.want {
			t.Errorf("%s %s is recorded as %q, want %q", c.method, c.path, got, c.want)
		}
	}
}

// Guarantee 4: a response's status code is recorded even if the client never receives the response.
func TestResetBeforeResponseHidesOneCommittedWrite(t *testing.T) {
	f := newFixture(t)
	f.BeforeResponse(faultproxy.Request{Verb: "create", Resource: "pods", Namespace: "blue"}, f.Reset)
	must(t, f.get())
	if got, err := f.send(t.Context(), http.MethodPost, pods, "{}"); err == nil {
		t.Errorf("the first create returned %q, want a broken connection", got)
	}
	if !slices.ContainsFunc(f.Exchanges(), faultproxy.Exchange.Committed) {
		t.Errorf("recorded %v, want a committed create", f.Exchanges())
	}
	if _, err := f.send(t.Context(), http.MethodPost, pods, "{}"); err != nil {
		t.Errorf("the second create: %v, want a response", err)
	}
}

func TestUnavailableServerBreaksTheConnection(t *testing.T) {
	f := newFixture(t)
	f.upstream.Close()
	if got, err := f.send(t.Context(), http.MethodGet, pods, ""); err == nil {
		t.Errorf("GET without a server returned %q, %v; want a broken connection", got, err)
	}
	if code := f.Exchanges()[0].Code; code != 0 {
		t.Errorf("recorded status %d, want none", code)
	}
}

// Guarantee 2: after refusing connections, the proxy accepts them again at the same address. No other socket can take the port meanwhile.
func TestPortStaysReservedWhileConnectionsAreRefused(t *testing.T) {
	f := newFixture(t)
	address, err := net.ResolveTCPAddr("tcp", strings.TrimPrefix(f.URL, "https://"))
	must(t, err)
	for range 3 {
		must(t, f.RefuseConnections())
		if _, err := net.Dial("tcp", address.String()); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Errorf("dial the proxy: got %v, want ECONNREFUSED", err)
		}
		fromPort := net.Dialer{LocalAddr: address}
		if _, err := fromPort.Dial("tcp", f.upstream.Listener.Addr().String()); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("dial from the reserved port: got %v, want EADDRINUSE", err)
		}
		must(t, f.AcceptConnections())
		f.wantReachable("after AcceptConnections")
	}
}

// Guarantee 2: connections can be reset or left half-open.
func TestSilenceAffectsExistingConnectionsAndBlackHoleAlsoNewOnes(t *testing.T) {
	f := newFixture(t)
	f.wantReachable("at the start")
	f.Silence()
	f.wantNoResponse("on a half-open connection")
	f.Reset()
	f.wantReachable("on a new connection after Silence")

	f.BlackHole()
	f.client.Transport = f.client.Transport.(*http.Transport).Clone() // a cloned Transport has no pooled connections, so the next request opens a new one
	f.wantNoResponse("on a new connection after BlackHole")
	must(t, f.AcceptConnections())
	f.Reset()
	f.wantReachable("after AcceptConnections")
}

// Guarantee 3: the certificate can be replaced.
func TestNewConnectionsUseTheRotatedCertificate(t *testing.T) {
	f := newFixture(t)
	unknownCA, err := faultproxy.NewCA()
	must(t, err)
	for _, c := range []struct {
		ca       *faultproxy.CA
		validFor time.Duration
		want     string // part of the error
	}{
		{f.CA, -time.Minute, "certificate has expired"},
		{unknownCA, time.Hour, "unknown authority"},
	} {
		must(t, f.Present(c.ca, time.Now().Add(c.validFor)))
		if err := f.get(); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("GET with a bad certificate: got error %v, want %q", err, c.want)
		}
	}
	must(t, f.Present(f.CA, time.Now().Add(time.Hour)))
	f.wantReachable("with a valid certificate")
}
