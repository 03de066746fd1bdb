package main_test

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"

	program "millrace/examples/learn/exercises/program"
)

// A scriptedSource is a Source whose every request waits until the check answers it.
type scriptedSource struct {
	s        *scenario
	requests chan *sourceRequest
}

// A sourceRequest is a call of List or Watch.
type sourceRequest struct {
	from     *string // the version to watch from; nil for a list
	answered chan struct{}

	objects []program.Object
	version string
	watch   *scriptedWatch
	err     error
}

func (s *scenario) newSource() scriptedSource { return scriptedSource{s, make(chan *sourceRequest)} }

func (c scriptedSource) List(ctx context.Context) ([]program.Object, string, error) {
	c.s.Printf("program: lists")
	r := &sourceRequest{}
	if err := c.await(ctx, r); err != nil {
		return nil, "", err
	}
	return r.objects, r.version, nil
}

func (c scriptedSource) Watch(ctx context.Context, version string) (watch.Interface, error) {
	c.s.Printf("program: watches from version %q", version)
	ctx, stop := context.WithCancel(ctx)
	w := &scriptedWatch{sent: make(chan watch.Event, 16), results: make(chan watch.Event), stop: stop, done: ctx.Done()}
	if err := c.await(ctx, &sourceRequest{from: &version, watch: w}); err != nil {
		stop()
		return nil, err
	}
	go w.forward()
	return w, nil
}

func (c scriptedSource) await(ctx context.Context, r *sourceRequest) error {
	r.answered = make(chan struct{})
	for requests := c.requests; ; requests = nil {
		select {
		case requests <- r:
		case <-r.answered:
			return r.err
		case <-ctx.Done():
			c.s.limitRate("your reflector keeps sending requests after ctx was cancelled. Return when ctx is done.")
			return ctx.Err()
		}
	}
}

// next returns the program's next request, and reports the problem if there is none.
func (c scriptedSource) next(problem string) (r *sourceRequest) {
	select {
	case r = <-c.requests:
	case <-time.After(reconnectTime):
	}
	c.s.requiref(r != nil, "%s", problem)
	return r
}

func (r *sourceRequest) fail(err error) {
	r.err = err
	close(r.answered)
}

func (r *sourceRequest) list(version string, objects ...program.Object) {
	r.objects, r.version = objects, version
	close(r.answered)
}

func (r *sourceRequest) open() *scriptedWatch {
	close(r.answered)
	return r.watch
}

// A scriptedWatch streams the events that the check sends. To end it as a server does, close sent.
type scriptedWatch struct {
	sent, results chan watch.Event
	stop          func()
	done          <-chan struct{} // closed when the program stops or cancels the watch
}

func (w *scriptedWatch) ResultChan() <-chan watch.Event { return w.results }
func (w *scriptedWatch) Stop()                          { w.stop() }

func (w *scriptedWatch) forward() {
	defer close(w.results)
	for !isClosed(w.done) {
		select {
		case event, open := <-w.sent:
			if !open {
				return
			}
			select {
			case w.results <- event:
			case <-w.done:
			}
		case <-w.done:
		}
	}
}

// send returns false if the program has stopped reading.
func (w *scriptedWatch) send(kind watch.EventType, object runtime.Object) bool {
	select {
	case w.sent <- watch.Event{Type: kind, Object: object}:
		return true
	case <-time.After(time.Second):
		return false
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
