package main

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"millrace/bench/ours"
	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
)

// A stall describes how the fake API server keeps a reflector blocked, so that the benchmark can time the reflector's shutdown.
type stall struct {
	name string
	// watchList handles streaming list requests. list handles the fallback to a regular list.
	watchList, list http.HandlerFunc
	state           reflector.State
}

const (
	pod      = `{"kind":"Pod","apiVersion":"v1","metadata":{"name":"a","namespace":"b","uid":"c","resourceVersion":"7"}}`
	bookmark = `{"type":"BOOKMARK","object":{"kind":"Pod","apiVersion":"v1",` +
		`"metadata":{"resourceVersion":"9","annotations":{"k8s.io/initial-events-end":"true"}}}}`
)

func stalls() []stall {
	unknown := fail(http.StatusUnprocessableEntity, "Invalid")
	return []stall{
		{name: "asking for a watch-list", watchList: hang, state: reflector.WatchListing},
		{name: "before its first object", watchList: writeThenHang(""), state: reflector.WatchListing},
		{name: "in the middle of it", watchList: writeThenHang(`{"type":"ADDED","object":` + pod + "}\n"), state: reflector.WatchListing},
		{name: "asking for a list", watchList: unknown, list: hang, state: reflector.Listing},
		{name: "in the middle of a page", watchList: unknown,
			list: writeThenHang(`{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"9"},"items":[` + pod), state: reflector.Listing},
		{name: "watching", watchList: writeThenHang(bookmark + "\n"), state: reflector.Watching},
		{name: "in the middle of an event", watchList: writeThenHang(bookmark + "\n" + `{"type":"ADDED","object":{`), state: reflector.Watching},
		{name: "backing off after 503", watchList: fail(http.StatusServiceUnavailable, "ServiceUnavailable"), state: reflector.BackingOff},
		{name: "backing off after 429", watchList: fail(http.StatusTooManyRequests, "TooManyRequests"), state: reflector.BackingOff},
		{name: "after 404", watchList: fail(http.StatusNotFound, "NotFound"), state: reflector.Suspended},
	}
}

// hang blocks until the client disconnects, without sending a response.
func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

// writeThenHang returns a handler that writes text and then keeps the connection open.
func writeThenHang(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = fmt.Fprint(w, text)
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	}
}

func fail(code int, reason string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_, _ = fmt.Fprintf(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":%q,"code":%d,"message":"not now"}`, reason, code)
	}
}

// stopping measures the worst-case time from cancelling a reflector's context until its Run returns.
func stopping() experiment {
	return experiment{
		name:    "stop",
		metrics: []metric{{id: "stop", unit: "ms", target: 50, absolute: true}},
		prepare: func(context.Context) (*bench, error) {
			return &bench{run: func(ctx context.Context, who side) ([]float64, error) {
				var longest time.Duration
				for _, m := range stalls() {
					took, err := stopIn(ctx, who, m)
					if err != nil {
						return nil, fmt.Errorf("%s: %w", m.name, err)
					}
					longest = max(longest, took)
				}
				return []float64{float64(longest) / float64(time.Millisecond)}, nil
			}}, nil
		},
	}
}

func stopIn(ctx context.Context, who side, m stall) (time.Duration, error) {
	requests := atomic.Int64{}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	s := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		answer := m.watchList
		if m.list != nil && !r.URL.Query().Has("sendInitialEvents") {
			answer = m.list
		}
		requests.Add(1)
		answer(w, r)
	})}
	go func() { _ = s.Serve(l) }()
	defer s.Close()

	run, in, err := newReflector(who, "http://"+l.Addr().String(), m)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		run(ctx)
	}()
	if err := waitForStall(in, &requests); err != nil {
		return 0, err
	}
	from := time.Now()
	cancel()
	<-done
	return time.Since(from), nil
}

// waitForStall waits until the reflector has spent 100 ms in the expected state without a new request. The function in checks the state.
func waitForStall(in func() bool, requests *atomic.Int64) error {
	const tick, settled, maxTicks = 5 * time.Millisecond, 20, 1000
	last, n := int64(0), 0
	for range maxTicks {
		sleep(tick)
		now := requests.Load()
		if n++; now == 0 || now != last || !in() {
			last, n = now, 0
		}
		if n == settled {
			return nil
		}
	}
	return fmt.Errorf("the reflector did not reach the expected state after %d requests", requests.Load())
}

// newReflector returns a function that runs a reflector, and a function that reports whether the reflector's state is m.state.
// client-go does not expose that state, so for client-go the second function always returns true.
func newReflector(who side, url string, m stall) (run func(context.Context), in func() bool, err error) {
	if who == them {
		run, err := peer.Reflector(url)
		return run, func() bool { return true }, err
	}
	client, err := ours.Client(url, server.Pods)
	if err != nil {
		return nil, nil, err
	}
	f := fifo.New(indexer.New("pods"), fifo.Config{})
	r := reflector.New(client, "pods", f, reflector.Config{})
	return func(ctx context.Context) { _ = r.Run(ctx) }, func() bool { return r.State() == m.state }, nil
}
