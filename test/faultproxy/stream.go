package faultproxy

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// An Event holds the fields of a watch event that a Selector can match.
type Event struct {
	Watch apiserver.Request
	Type  string // ADDED, MODIFIED, DELETED, BOOKMARK, ERROR
	Key   types.NamespacedName
	frame []byte
}

// A stream wraps the response body of a watch and injects faults into its events.
//
//	server ──▶ pump ──frames──▶ Read ──▶ ReverseProxy
//
// pump runs in its own goroutine, so that Read can hold back one event while it waits for a later one. Close stops
// the goroutine and waits for it.
type stream struct {
	ctx    context.Context //nolint:containedctx // the context of the watch request
	call   *call
	format string // the response's Content-Type
	body   io.ReadCloser
	frames chan frame
	pumped chan struct{}

	out   []byte // the bytes that Read has yet to return
	ahead []Event
	last  map[types.NamespacedName][]byte
	end   func() error // returns the stream's final error; nil while the stream is open
}

type frame struct {
	Event

	err error
}

func newStream(ctx context.Context, c *call, resp *http.Response) *stream {
	s := &stream{
		ctx: ctx, call: c, format: resp.Header.Get("Content-Type"), body: resp.Body,
		frames: make(chan frame), pumped: make(chan struct{}), last: map[types.NamespacedName][]byte{},
	}
	switch v := c.fault; {
	case v.Mute:
		s.finish(apiserver.StopSending, nil)
	case v.End != apiserver.StayOpen:
		s.finish(v.End, nil)
	}
	go s.pump()
	return s
}

// pump reads frames until the body ends or is closed.
func (s *stream) pump() {
	defer close(s.pumped)
	in := bufio.NewReader(s.body)
	for {
		raw, err := readFrame(in, s.format)
		f := frame{err: err}
		if err == nil {
			f.Event = s.event(raw)
		}
		select {
		case s.frames <- f:
		case <-s.ctx.Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// readFrame reads one watch event: a line of JSON, or a length-prefixed protobuf message.
func readFrame(in *bufio.Reader, format string) ([]byte, error) {
	if !strings.HasPrefix(format, asProtobuf) {
		line, err := in.ReadBytes('\n')
		if err != nil && len(line) > 0 {
			err = fmt.Errorf("truncated watch event: %w", err)
		}
		return line, err
	}
	var size [4]byte
	if _, err := io.ReadFull(in, size[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(size[:])
	raw := make([]byte, len(size)+int(n))
	copy(raw, size[:])
	_, err := io.ReadFull(in, raw[len(size):])
	return raw, err
}

func (s *stream) event(raw []byte) Event {
	e := Event{Watch: s.call.x.Request, frame: raw}
	var object []byte
	if strings.HasPrefix(s.format, asProtobuf) {
		var event metav1.WatchEvent
		if event.Unmarshal(raw[4:]) == nil {
			e.Type, object = event.Type, event.Object.Raw
		}
	} else {
		var event struct {
			Type   string          `json:"type"`
			Object json.RawMessage `json:"object"`
		}
		if json.Unmarshal(raw, &event) == nil {
			e.Type, object = event.Type, event.Object
		}
	}
	m := metadata(object)
	e.Key = types.NamespacedName{Namespace: m.Namespace, Name: m.Name}
	return e
}

// Read implements io.Reader.
func (s *stream) Read(b []byte) (int, error) {
	for len(s.out) == 0 {
		if s.end != nil {
			return 0, s.end()
		}
		if err := s.next(); err != nil {
			return 0, err
		}
	}
	n := copy(b, s.out)
	s.out = s.out[n:]
	return n, nil
}

// next reads one watch event and injects any matching fault. It then buffers the event's bytes for Read, or ends the stream.
func (s *stream) next() error {
	e, err := s.take(nil)
	if err != nil {
		return err
	}
	fault, ok := s.call.proxy.event(e)
	v := fault.Event
	if ok {
		s.call.proxy.note(func() { s.call.x.Fault = strings.TrimPrefix(s.call.x.Fault+"; "+v.Fault, "; ") })
	}
	if v.Skip {
		if followed, err := s.followed(e, v.Delay); err != nil || followed {
			return err
		}
	} else {
		pause(s.ctx, v.Delay)
	}
	if fault.Drop && ok {
		return nil
	}
	if v.End != apiserver.StayOpen {
		s.finish(v.End, e.frame)
		return nil
	}
	if fault.Garble != nil && ok {
		e.frame = fault.Garble(e.frame)
	}
	s.out = e.frame
	if v.Twice {
		s.out = append(append([]byte{}, e.frame...), e.frame...)
	}
	if before := s.last[e.Key]; v.Older && before != nil {
		s.out = append(append([]byte{}, e.frame...), before...)
	}
	if e.Type == "ADDED" || e.Type == "MODIFIED" {
		s.last[e.Key] = e.frame
	}
	if ok && fault.Kill != apiserver.Never {
		s.call.proxy.note(func() { s.call.x.Fault = fault.Fault })
		s.call.fault = fault
		s.call.kill()
	}
	s.call.proxy.note(func() {
		s.call.x.Events++
		s.call.x.Error = s.call.x.Error || e.Type == "ERROR"
	})
	return nil
}

// take returns the next buffered watch event, or waits for one from the server. With a timeout channel, take reads only from the server.
func (s *stream) take(late <-chan time.Time) (Event, error) {
	if len(s.ahead) > 0 && late == nil {
		e := s.ahead[0]
		s.ahead = s.ahead[1:]
		return e, nil
	}
	select {
	case f := <-s.frames:
		return f.Event, f.err
	case <-late:
		return Event{}, errLate
	case <-s.ctx.Done():
		return Event{}, s.ctx.Err()
	}
}

// followed reports whether another event for the same object arrives in time. It buffers the events that it reads,
// for later delivery.
func (s *stream) followed(e Event, within time.Duration) (bool, error) {
	t := time.NewTimer(within)
	defer t.Stop()
	for _, next := range s.ahead {
		if next.Key == e.Key {
			return true, nil
		}
	}
	for {
		next, err := s.take(t.C)
		if err == errLate { //nolint:errorlint // take returns errLate unwrapped
			return false, nil
		}
		if err != nil {
			return false, err
		}
		s.ahead = append(s.ahead, next)
		if next.Key == e.Key {
			return true, nil
		}
	}
}

// finish sets how the watch ends after the client has read the buffered bytes.
func (s *stream) finish(how apiserver.WatchEnd, torn []byte) {
	end := func(err error) func() error { return func() error { return err } }
	switch how {
	case apiserver.StayOpen:
	case apiserver.Close:
		s.end = end(io.EOF)
	case apiserver.CloseMidEvent:
		s.out = torn[:len(torn)/2]
		s.end = end(errBroken)
	case apiserver.Reset:
		s.end = func() error {
			if s.call.conn != nil {
				s.call.conn.reset()
			}
			return errBroken
		}
	case apiserver.Expire:
		s.out, _ = errorEvent(s.format, Expired())
		s.end = end(io.EOF)
	case apiserver.StopSending:
		s.end = func() error {
			<-s.ctx.Done()
			return s.ctx.Err()
		}
	}
}

// Close implements io.Closer.
func (s *stream) Close() error {
	err := s.body.Close()
	for {
		select {
		case <-s.frames: // drain the channel so that pump can exit
		case <-s.pumped:
			return err
		}
	}
}
