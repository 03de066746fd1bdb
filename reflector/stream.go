package reflector

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// responseStream is a response body with an idle timeout. Over HTTP/1.1, only this timeout detects
// a dead connection. Over HTTP/2, client-go's pings also detect one after 45 s
// (HTTP2_READ_IDLE_TIMEOUT_SECONDS plus HTTP2_PING_TIMEOUT_SECONDS).
//
// Timers may call cancel from other goroutines. Only the goroutine that opened the stream may use
// the other fields.
type responseStream struct {
	detectedFormat wire.Format     // set by readFormat
	listType       metav1.TypeMeta // set by readList

	body        io.ReadCloser
	peekedBytes []byte            // bytes that readFormat consumed; Read returns them first
	events      *wire.EventReader // parses this stream's watch events; nil for a paged list
	cancel      context.CancelCauseFunc
	// cancelCause returns why the request was canceled, or nil.
	cancelCause func() error
	// idleTimer cancels the request. It runs only during a read, so a slow sink cannot trigger it.
	idleTimer   *time.Timer
	idleTimeout time.Duration
	openedAt    time.Time
	// readErr is the error that ended the body, if any.
	readErr error
	onRead  func()
	// onData, if set, is called after each read that returns data. Whitespace that only keeps the connection alive is not data.
	onData func()
}

// openStream sends a request and returns the response, which the caller must close. An HTTP error status
// is returned as *errors.StatusError.
func (r *Reflector) openStream(ctx context.Context, request *rest.Request, opts metav1.ListOptions) (*responseStream, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	s := &responseStream{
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
		err = s.cancelCauseOr(err)
		cancel(nil)
		return nil, err
	}
	r.cfg.Recovery.Notify()
	s.body, s.openedAt = body, time.Now()
	return s, nil
}

// Read reads from the body, and cancels the request if no data arrives within idleTimeout.
func (s *responseStream) Read(p []byte) (int, error) {
	if len(s.peekedBytes) > 0 {
		n := copy(p, s.peekedBytes)
		s.peekedBytes = s.peekedBytes[n:]
		s.reportData(p[:n])
		return n, nil
	}
	s.idleTimer.Reset(s.idleTimeout)
	n, err := s.body.Read(p)
	s.idleTimer.Stop()
	s.onRead()
	s.reportData(p[:n])
	if err != nil {
		s.readErr = err
	}
	return n, err
}

func (s *responseStream) reportData(read []byte) {
	if s.onData != nil && len(bytes.TrimSpace(read)) > 0 {
		s.onData()
	}
}

// cancelCauseOr returns the reflector's reason for canceling the request, or err if there is none.
// It is needed because HTTP/2 and wrapped transports report only "context canceled".
func (s *responseStream) cancelCauseOr(err error) error {
	if cause := s.cancelCause(); errors.Is(cause, errIdleTimeout) || errors.Is(cause, errWatchListDeadline) || errors.Is(cause, errRelistNeeded) {
		return cause
	}
	return err
}

// readFailed reports whether reading the body failed, as opposed to parsing it.
func (s *responseStream) readFailed() bool { return s.readErr != nil }

// close ends the request. It never waits for the server.
func (s *responseStream) close() {
	s.idleTimer.Stop()
	s.cancel(nil)
	// The request is over, so an error from Close does not matter.
	_ = s.body.Close()
}

// initEventReader detects the stream's format and creates its event reader, unless it has one.
func (r *Reflector) initEventReader(s *responseStream) error {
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
func (r *Reflector) readList(s *responseStream, item func(*wire.Object, error) error) (wire.ListMeta, error) {
	format, err := s.readFormat()
	if err != nil {
		return wire.ListMeta{}, s.cancelCauseOr(err)
	}
	meta, listType, err := r.scanner.ListWithType(format, s, item)
	if err != nil {
		return meta, s.cancelCauseOr(err)
	}
	s.listType = listType
	s.drain()
	return meta, nil
}

// drain reads the trailing bytes of a list response, so that the connection can be reused.
func (s *responseStream) drain() {
	_, _ = io.CopyN(io.Discard, s, 512)
}
