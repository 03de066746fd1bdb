package reflector

import (
	"context"
	"encoding/pem"
	"net"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
)

// freezableProxy is a TCP proxy that can stop forwarding on its current connections without closing them. This
// simulates the loss of a node, NAT entry or load balancer.
type freezableProxy struct {
	net.Listener

	to     string
	mu     sync.Mutex
	frozen chan struct{} // closing this channel stops forwarding on all existing connections
	conns  []net.Conn
}

func newFreezableProxy(t *testing.T, to string) *freezableProxy {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &freezableProxy{Listener: l, to: to, frozen: make(chan struct{})}
	go w.run()
	t.Cleanup(w.cut)
	return w
}

func (w *freezableProxy) run() {
	for {
		near, err := w.Accept()
		if err != nil {
			return
		}
		far, err := net.Dial("tcp", w.to)
		if err != nil {
			_ = near.Close()
			continue
		}
		w.mu.Lock()
		w.conns = append(w.conns, near, far)
		frozen := w.frozen
		w.mu.Unlock()
		go forward(far, near, frozen)
		go forward(near, far, frozen)
	}
}

// forward copies data, and propagates a close, until the connection is frozen.
func forward(to, from net.Conn, frozen chan struct{}) {
	buffer := make([]byte, 4096)
	for {
		n, err := from.Read(buffer)
		select {
		case <-frozen:
			return
		default:
		}
		if _, e := to.Write(buffer[:n]); err != nil || e != nil {
			_ = to.Close()
			return
		}
	}
}

func (w *freezableProxy) freeze() {
	w.mu.Lock()
	defer w.mu.Unlock()
	close(w.frozen)
	w.frozen = make(chan struct{})
}

func (w *freezableProxy) cut() {
	_ = w.Close()
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.conns {
		_ = c.Close()
	}
}

// watchServer reports each request, and passes it on to a model API server without objects.
type watchServer struct {
	model http.Handler
	asked chan string // the protocol of each request
	r     *Reflector
}

func (s *watchServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	select {
	case s.asked <- r.Proto:
	default: // drop the notification if the channel is full
	}
	s.model.ServeHTTP(w, r)
}

// startBehindProxy starts a reflector that reaches a TLS server through a freezableProxy.
func startBehindProxy(t *testing.T, cfg Config) (*freezableProxy, *watchServer) {
	t.Helper()
	handler := &watchServer{model: apiserver.New(apiserver.Config{}).Connect("reflector"), asked: make(chan string, 100)}
	server := httptest.NewUnstartedServer(handler)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	w := newFreezableProxy(t, server.Listener.Addr().String())
	client := clientFor(t, &rest.Config{
		Host:   "https://" + w.Addr().String(),
		Dial:   new(net.Dialer).DialContext, // bypasses client-go's transport cache, so the HTTP/2 environment variables are read again
		CAData: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}),
	})
	ctx, cancel := context.WithCancel(quietContext(t))
	done := make(chan error, 1)
	handler.r = New(client, "pods", noopSink{}, cfg)
	go func() { done <- handler.r.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return w, handler
}

// watched waits for the first watch and returns its HTTP protocol version. On a slow machine the watch may already
// have timed out and been retried.
func (s *watchServer) watched(t *testing.T) string {
	t.Helper()
	proto := s.next(t)
	for s.r.State() != Watching && len(s.asked) == 0 {
		time.Sleep(time.Millisecond)
	}
	return proto
}

// expectReconnect freezes the current connections and waits for a request on a new one.
func (s *watchServer) expectReconnect(t *testing.T, w *freezableProxy) {
	t.Helper()
	w.freeze()
	for len(s.asked) > 0 {
		<-s.asked // discard earlier requests
	}
	s.next(t)
}

func (s *watchServer) next(t *testing.T) string {
	t.Helper()
	select {
	case proto := <-s.asked:
		return proto
	case <-time.After(time.Minute): // shorter than the default SilenceTimeout of 90 s
		t.Fatal("no request within a minute")
		return ""
	}
}

// Guarantee 8: the reflector reconnects if a connection stops delivering data.
// HTTP/2 pings detect a dead peer before the reflector's idle timeout does. By default, client-go sends a ping
// after 30 s without a frame and waits 15 s for the reply.
func TestPingsDetectHalfOpenConnection(t *testing.T) {
	t.Setenv("HTTP2_READ_IDLE_TIMEOUT_SECONDS", "1")
	t.Setenv("HTTP2_PING_TIMEOUT_SECONDS", "1")
	w, s := startBehindProxy(t, Config{HealthyAfter: time.Millisecond})
	if got := s.watched(t); got != "HTTP/2.0" {
		t.Errorf("the request came over %s, want HTTP/2.0", got)
	}
	s.expectReconnect(t, w)
}

// Guarantee 8: the reflector reconnects if a connection stops delivering data.
// Without pings, the idle timeout ends the watch. The next request may reuse the dead connection, but the one
// after it must open a new connection.
func TestIdleTimeoutDetectsHalfOpenConnection(t *testing.T) {
	for proto, variable := range map[string]string{"HTTP/2.0": "HTTP2_READ_IDLE_TIMEOUT_SECONDS", "HTTP/1.1": "DISABLE_HTTP2"} {
		t.Run(proto, func(t *testing.T) {
			t.Setenv(variable, "0")
			w, s := startBehindProxy(t,
				Config{SilenceTimeout: 500 * time.Millisecond, HealthyAfter: time.Millisecond, Backoff: Backoff{Base: time.Millisecond, Max: time.Second}})
			if got := s.watched(t); got != proto {
				t.Errorf("the request came over %s, want %s", got, proto)
			}
			s.expectReconnect(t, w)
		})
	}
}
