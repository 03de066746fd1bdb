package simulation

import (
	"context"
	"io"
	"net"
	"net/http"
	"sync"
	"time"
)

// sample schedules a metrics scrape about every ten minutes, up to the given time.
func (w *World) sample(until time.Duration) {
	const every = 10 * time.Minute
	for at := every / 2; at < until; at += every {
		w.Agenda.After(at+w.Plan.Seed.Between(0, time.Minute, "sample", at.String()), func() {
			objects := map[string]int{}
			for _, resource := range w.Server.Resources() {
				objects[resource] = len(w.Server.Objects(resource))
			}
			for pod, p := range w.alive {
				w.processes.Go(func() {
					s := sample{pod: pod, at: time.Now(), objects: objects}
					if s.metrics = metrics(p.listener.get("/metrics")); s.metrics != "" { // empty if the process was starting or had exited
						w.record(func(f *Facts) { f.samples = append(f.samples, s) })
					}
				})
			}
		})
	}
}

// scrape reads the metrics of the processes that are alive.
func (w *World) scrape() {
	got := make(chan map[string]string)
	w.Agenda.After(0, func() {
		texts := map[string]string{}
		for pod, p := range w.alive {
			texts[pod] = p.listener.get("/metrics")
		}
		got <- texts
	})
	w.facts.Metrics = <-got
	w.facts.countObjects(w.Server)
}

// pipeListener is an in-memory net.Listener.
type pipeListener struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func newPipeListener() *pipeListener {
	return &pipeListener{conns: make(chan net.Conn), closed: make(chan struct{})}
}

// Accept implements net.Listener.
func (d *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-d.conns:
		return c, nil
	case <-d.closed:
		return nil, net.ErrClosed
	}
}

func (d *pipeListener) Close() error {
	d.once.Do(func() { close(d.closed) })
	return nil
}

func (d *pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "metrics"} }

func (d *pipeListener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	near, far := net.Pipe()
	select {
	case d.conns <- far:
		return near, nil
	case <-d.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

func (d *pipeListener) get(path string) string {
	transport := &http.Transport{DialContext: d.dial, DisableKeepAlives: true}
	client := &http.Client{Transport: transport, Timeout: time.Minute}
	response, err := client.Get("http://metrics" + path) //nolint:noctx // The HTTP client has a timeout.
	if err != nil {
		return ""
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return string(text)
}
