package reflector

import (
	"context"
	"errors"
	"io"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// stream is the body of one answer while it is read. It cuts the connection
// when nothing comes for too long: a peer that vanished without a word looks
// like one that has nothing to say, and over HTTP/1.1 nothing else would ever
// tell.
//
// Its timers call cancel from goroutines of their own; everything else belongs
// to the goroutine that opened it.
type stream struct {
	detected wire.Format // set by format

	body   io.ReadCloser
	head   []byte            // read already, to see what the answer is
	events *wire.EventReader // of a watch; reads through Read below
	cancel context.CancelCauseFunc
	// cause is why the request was cancelled, nil while it was not.
	cause func() error
	// silence cancels when it fires. It runs only while a read waits, so that
	// a slow sink is not taken for a silent server.
	silence *time.Timer
	// patience is how long a read may wait.
	patience time.Duration
	opened   time.Time
	// readErr is what the body itself ended with, nil while it goes on.
	readErr error
	// moved is told of each piece that came.
	moved func()
}

// open makes a request and returns the stream of its answer, to be closed by
// the caller. The errors are the client's: *errors.StatusError for an answer
// that was no success.
func (r *Reflector) open(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (*stream, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &stream{
		cancel:   cancel,
		cause:    func() error { return context.Cause(ctx) },
		silence:  time.AfterFunc(r.cfg.SilenceTimeout, func() { cancel(errSilent) }),
		patience: r.cfg.SilenceTimeout,
		moved:    r.moved,
	}
	body, err := request.
		SpecificallyVersionedParams(&opts, metav1.ParameterCodec, schema.GroupVersion{Version: "v1"}).
		Stream(ctx)
	s.silence.Stop()
	if err != nil {
		err = s.explain(err)
		cancel(nil)
		return nil, err
	}
	r.cfg.Pulse.Beat()
	s.body, s.opened = body, time.Now()
	return s, nil
}

// Read waits for the next piece, though not for ever.
func (s *stream) Read(p []byte) (int, error) {
	if len(s.head) > 0 {
		n := copy(p, s.head)
		s.head = s.head[n:]
		return n, nil
	}
	s.silence.Reset(s.patience)
	n, err := s.body.Read(p)
	s.silence.Stop()
	s.moved()
	if err != nil {
		s.readErr = err
	}
	return n, err
}

// explain gives the reason why we cut the connection in place of what the
// transport says of it: HTTP/1.1 gives the reason itself, HTTP/2 and what wraps
// a transport say "context canceled".
func (s *stream) explain(err error) error {
	if cause := s.cause(); errors.Is(cause, errSilent) || errors.Is(cause, errNoEnd) || errors.Is(cause, errGap) {
		return cause
	}
	return err
}

// broken tells a stream that was cut from one whose content makes no sense.
func (s *stream) broken() bool { return s.readErr != nil }

// close ends the request. It never waits for the server.
func (s *stream) close() {
	s.silence.Stop()
	s.cancel(nil)
	// The error would be about a connection that nobody wants any more.
	_ = s.body.Close()
}

// beginEvents waits for the first bytes of a stream, which say how it is spelled;
// a stream that a watch-list left is past them.
func (r *Reflector) beginEvents(s *stream) error {
	if s.events != nil {
		return nil
	}
	format, err := s.format()
	if err != nil {
		return err
	}
	s.events = r.scanner.Events(format, s)
	return nil
}

// readList reads an answer that is a list, in whatever format it is.
func (r *Reflector) readList(s *stream, item func(*wire.Object, error) error) (wire.ListMeta, error) {
	format, err := s.format()
	if err != nil {
		return wire.ListMeta{}, s.explain(err)
	}
	meta, err := r.scanner.List(format, s, item)
	if err != nil {
		return meta, s.explain(err)
	}
	s.drain()
	return meta, nil
}

// drain reads what may follow the list, a line end and the mark of the body's
// end, so that the connection can serve the next request.
func (s *stream) drain() {
	_, _ = io.CopyN(io.Discard, s, 512)
}
