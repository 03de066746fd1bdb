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

// stream is a response body with an idle timeout. A vanished peer looks like a quiet one, and over
// HTTP/1.1 only this timeout detects it. Over HTTP/2, client-go's pings detect it after 45 s
// (HTTP2_READ_IDLE_TIMEOUT_SECONDS plus HTTP2_PING_TIMEOUT_SECONDS).
//
// Timers may call cancel from other goroutines. Only the opening goroutine may use the other
// fields.
type stream struct {
	detectedFormat wire.Format // set by readFormat

	body   io.ReadCloser
	peeked []byte            // bytes that readFormat consumed; Read returns them first
	events *wire.EventReader // set for a watch; reads through Read
	cancel context.CancelCauseFunc
	// cancelCause returns why the request was canceled, or nil.
	cancelCause func() error
	// idleTimer cancels the request. It runs only during a read, so a slow sink cannot trigger it.
	idleTimer   *time.Timer
	idleTimeout time.Duration
	openedAt    time.Time
	// readErr is the error that ended the body, if any.
	readErr error
	onRead  func()
}

// open sends a request and returns the response, which the caller must close. An HTTP error status
// is returned as *errors.StatusError.
func (r *Reflector) open(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (*stream, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &stream{
		cancel:      cancel,
		cancelCause: func() error { return context.Cause(ctx) },
		idleTimer:   time.AfterFunc(r.cfg.SilenceTimeout, func() { cancel(errIdleTimeout) }),
		idleTimeout: r.cfg.SilenceTimeout,
		onRead:      r.recordProgress,
	}
	body, err := request.
		SpecificallyVersionedParams(&opts, metav1.ParameterCodec, schema.GroupVersion{Version: "v1"}).
		Stream(ctx)
	s.idleTimer.Stop()
	if err != nil {
		err = s.causeOr(err)
		cancel(nil)
		return nil, err
	}
	r.cfg.Pulse.Beat()
	s.body, s.openedAt = body, time.Now()
	return s, nil
}

// Read reads from the body, and cancels the request if no data arrives within idleTimeout.
func (s *stream) Read(p []byte) (int, error) {
	if len(s.peeked) > 0 {
		n := copy(p, s.peeked)
		s.peeked = s.peeked[n:]
		return n, nil
	}
	s.idleTimer.Reset(s.idleTimeout)
	n, err := s.body.Read(p)
	s.idleTimer.Stop()
	s.onRead()
	if err != nil {
		s.readErr = err
	}
	return n, err
}

// causeOr returns the reflector's reason for canceling the request, or err if there is none. HTTP/2
// and wrapped transports report only "context canceled".
func (s *stream) causeOr(err error) error {
	if cause := s.cancelCause(); errors.Is(cause, errIdleTimeout) || errors.Is(cause, errWatchListDeadline) || errors.Is(cause, errRelistNeeded) {
		return cause
	}
	return err
}

// readFailed distinguishes a dropped connection from malformed content.
func (s *stream) readFailed() bool { return s.readErr != nil }

// close ends the request. It never waits for the server.
func (s *stream) close() {
	s.idleTimer.Stop()
	s.cancel(nil)
	// The connection is being discarded, so the error is irrelevant.
	_ = s.body.Close()
}

// initEventReader detects the stream's format and creates its event reader, unless it has one.
func (r *Reflector) initEventReader(s *stream) error {
	if s.events != nil {
		return nil
	}
	format, err := s.readFormat()
	if err != nil {
		return err
	}
	s.events = r.scanner.Events(format, s)
	return nil
}

// readList calls item for each object of a list response, in either format.
func (r *Reflector) readList(s *stream, item func(*wire.Object, error) error) (wire.ListMeta, error) {
	format, err := s.readFormat()
	if err != nil {
		return wire.ListMeta{}, s.causeOr(err)
	}
	meta, err := r.scanner.List(format, s, item)
	if err != nil {
		return meta, s.causeOr(err)
	}
	s.drain()
	return meta, nil
}

// drain reads the trailing bytes of a list response, so that the connection can be reused.
func (s *stream) drain() {
	_, _ = io.CopyN(io.Discard, s, 512)
}
