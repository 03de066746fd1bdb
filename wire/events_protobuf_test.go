package wire_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/wire"
)

func protobufEvents(frames ...[]byte) *wire.EventReader {
	return new(wire.Scanner).Events(wire.Protobuf, bytes.NewReader(bytes.Join(frames, nil)))
}

func protobufBookmark(tb testing.TB, rv string, annotations map[string]string) []byte {
	tb.Helper()
	return framed(tb, "BOOKMARK", encodeProtobuf(tb, &corev1.Pod{
		APIVersion: "v1", Kind: "Pod",
		ResourceVersion: rv, Annotations: annotations,
	}))
}

// badFrames returns correctly delimited frames that each contain an invalid event.
func badFrames(tb testing.TB) [][]byte {
	tb.Helper()
	return [][]byte{
		frame(tb, nil),
		frame(tb, []byte("\xff\xff")),
		frame(tb, encodeProtobuf(tb, &metav1.WatchEvent{})), // invalid: only the object, not the event, may have a protobuf envelope
		framed(tb, "ADDED", nil),
		framed(tb, "ADDED", []byte(`{"metadata":{"name":"a"}}`)),
		framed(tb, "ADDED", envelope(tb, tagged(1, 2, tagged(1, 2, nil)))), // the object has an empty name
		framed(tb, "ADDED", envelope(tb, tagged(1, 2, tagged(7, 2, nil)))),
		framed(tb, "BOOKMARK", envelope(tb, nil)),
		framed(tb, "SURPRISE", envelope(tb, tagged(1, 2, tagged(1, 2, []byte("a"))))),
	}
}

func TestProtobufEventsArriveInOrder(t *testing.T) {
	expect(t, readAll(protobufEvents(podEvent(t, "ADDED", "a", "1"), podEvent(t, "MODIFIED", "a", "2"), podEvent(t, "DELETED", "a", "3"))),
		"ADDED n/a@1 false", "MODIFIED n/a@2 false", "DELETED n/a@3 false", "EOF")
}

func TestProtobufBookmarkMarksInitialEventsEnd(t *testing.T) {
	const end = metav1.InitialEventsAnnotationKey
	expect(t, readAll(protobufEvents(protobufBookmark(t, "9", map[string]string{"a": "true", end: "true", "z": "x"}),
		protobufBookmark(t, "10", map[string]string{end: "false"}), protobufBookmark(t, "11", nil))),
		"BOOKMARK /@9 true", "BOOKMARK /@10 false", "BOOKMARK /@11 false", "EOF")

	entry := func(value string) []byte {
		return tagged(12, 2, slices.Concat(tagged(1, 2, []byte(end)), tagged(2, 2, []byte(value))))
	}
	twice := slices.Concat(tagged(6, 2, []byte("9")), entry("false"), entry("true")) // the last duplicate annotation wins
	expect(t, readAll(protobufEvents(framed(t, "BOOKMARK", envelope(t, tagged(1, 2, twice))))), "BOOKMARK /@9 true", "EOF")
}

func TestProtobufWatchErrorEventIsDecodedAsStatus(t *testing.T) {
	status := apierrors.NewResourceExpired("too old resource version: 1 (5)").Status()
	status.TypeMeta = metav1.TypeMeta{APIVersion: "v1", Kind: "Status"}
	e, err := protobufEvents(framed(t, "ERROR", encodeProtobuf(t, &status))).Next()
	if err != nil || e.Status == nil || e.Status.Reason != metav1.StatusReasonExpired || e.Status.Code != 410 || e.Status.Kind != "Status" {
		t.Fatalf("Next = %+v, %v; want a Status with 410 Expired", e, err)
	}
}

func TestProtobufErrorEventWithoutStatusIsReportedAsStatus500(t *testing.T) {
	other := envelope(t, tagged(2, 2, []byte("Failure"))) // has a Status body but no kind
	for _, object := range [][]byte{nil, []byte("gone"), encodeProtobuf(t, podOf(t, bigPod)), envelope(t, []byte("\xff")), other} {
		e, err := protobufEvents(framed(t, "ERROR", object)).Next()
		if err != nil || e.Status == nil || !strings.Contains(e.Status.Message, "without a Status") || e.Status.Code != 500 || len(e.Status.Message) > 4000 {
			t.Errorf("Next = %+v, %v; want a 500 Status that says \"without a Status\" in at most 4000 bytes", e, err)
		}
	}
}

func TestProtobufWatchYieldsSameEventsHoweverInputIsChunked(t *testing.T) {
	stream := bytes.Join([][]byte{podEvent(t, "ADDED", "a", "1"),
		framed(t, "MODIFIED", encodeProtobuf(t, podOf(t, bigPod))), framed(t, "ADDED", nil), protobufBookmark(t, "9", nil)}, nil)
	want := readAll(protobufEvents(stream))
	if len(want) != 5 || want[4] != "EOF" {
		t.Fatalf("the whole stream yields %q, want four events and EOF", want)
	}
	expect(t, readAll(new(wire.Scanner).Events(wire.Protobuf, iotest.OneByteReader(bytes.NewReader(stream)))), want...)
	expect(t, readAll(new(wire.Scanner).Events(wire.Protobuf, iotest.DataErrReader(bytes.NewReader(stream)))), want...)
}

func TestProtobufEventIsDeliveredAsSoonAsItsLastByteArrives(t *testing.T) {
	r, w := io.Pipe()
	got := make(chan string)
	go func() {
		defer close(got)
		reader := new(wire.Scanner).Events(wire.Protobuf, r)
		for range 2 {
			e, err := reader.Next()
			if err != nil {
				t.Error(err)
				return
			}
			got <- e.Object.Key().Name
		}
	}()
	for _, name := range []string{"a", "b"} {
		if _, err := w.Write(podEvent(t, "ADDED", name, "1")); err != nil {
			t.Fatal(err)
		}
		if seen := <-got; seen != name {
			t.Errorf("%q, want %q", seen, name)
		}
	}
}

// Guarantee 7: an invalid object causes one ScanError, and reading continues with the next object.
func TestProtobufStreamContinuesAfterBadFrame(t *testing.T) {
	for _, bad := range badFrames(t) {
		lines := readAll(protobufEvents(podEvent(t, "ADDED", "a", "1"), bad, podEvent(t, "ADDED", "b", "2")))
		if len(lines) != 4 || lines[0] != "ADDED n/a@1 false" || !strings.HasPrefix(lines[1], "bad ") || lines[2] != "ADDED n/b@2 false" || lines[3] != "EOF" {
			t.Errorf("%q:\n%s", bad, strings.Join(lines, "\n"))
		}
	}
}

// The error identifies the object, if its name was read before the malformed field.
func TestProtobufParseErrorNamesTheObject(t *testing.T) {
	meta := slices.Concat(tagged(1, 2, []byte("web")), tagged(3, 2, []byte("shop")), tagged(6, 2, []byte("41")), tagged(7, 2, nil))
	_, err := protobufEvents(framed(t, "ADDED", envelope(t, tagged(1, 2, meta)))).Next()
	bad, ok := errors.AsType[*wire.ScanError](err)
	if !ok || bad.Key.String() != "shop/web" || bad.ResourceVersion != "41" {
		t.Errorf("Next returned %+v, want an error that names shop/web at version 41", err)
	}
	if _, ok := errors.AsType[*wire.SyntaxError](err); !ok || !strings.Contains(err.Error(), "invalid protobuf") {
		t.Errorf("Next returned %v, want a SyntaxError about invalid protobuf", err)
	}
}

func TestTruncatedProtobufFrameIsUnexpectedEOF(t *testing.T) {
	whole := podEvent(t, "ADDED", "a", "1")
	for n := 1; n < len(whole); n++ {
		lines := readAll(protobufEvents(whole, whole[:n]))
		expect(t, lines, "ADDED n/a@1 false", io.ErrUnexpectedEOF.Error())
	}
}

// Guarantee 8: resource use is bounded for any input. The buffer grows as data arrives, regardless of the declared
// frame length.
func TestHugeFrameLengthIsNotPreallocated(t *testing.T) {
	long := binary.BigEndian.AppendUint32(nil, wire.MaxFrame-4)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	if _, err := protobufEvents(long, []byte("x")).Next(); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Error(err)
	}
	runtime.ReadMemStats(&after)
	if n := after.TotalAlloc - before.TotalAlloc; n > 1<<18 {
		t.Errorf("%d bytes allocated", n)
	}
	_, err := protobufEvents(binary.BigEndian.AppendUint32(nil, wire.MaxFrame-3), []byte("x")).Next()
	if !errors.Is(err, wire.ErrTooLarge) {
		t.Errorf("Next on an oversized event returned %v, want ErrTooLarge", err)
	}
}

// Guarantee 8: resource use is bounded for any input. The reader must terminate, return a bounded number of
// events, and give the same result for any read size.
func FuzzProtobufEvents(f *testing.F) {
	good := podEvent(f, "ADDED", "a", "1")
	f.Add(slices.Concat(good, protobufBookmark(f, "9", map[string]string{metav1.InitialEventsAnnotationKey: "true"})))
	for _, bad := range badFrames(f) {
		f.Add(slices.Concat(bad, good))
	}
	for _, s := range protobufSeeds(f) {
		f.Add(framed(f, "MODIFIED", s))
		f.Add(framed(f, "ERROR", s))
	}
	f.Fuzz(func(t *testing.T, stream []byte) {
		lines := readAll(protobufEvents(stream))
		if len(lines) > len(stream)/4+1 {
			t.Fatalf("%d bytes produced %d events", len(stream), len(lines))
		}
		expect(t, readAll(new(wire.Scanner).Events(wire.Protobuf, iotest.OneByteReader(bytes.NewReader(stream)))), lines...)
	})
}

func TestReadErrorEndsProtobufStream(t *testing.T) {
	removed := errors.New("connection reset")
	whole := podEvent(t, "ADDED", "a", "1")
	for n := range whole {
		r := new(wire.Scanner).Events(wire.Protobuf, io.MultiReader(bytes.NewReader(whole), bytes.NewReader(whole[:n]), iotest.ErrReader(removed)))
		if _, err := r.Next(); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if _, err := r.Next(); !errors.Is(err, removed) {
				t.Errorf("after %d bytes: %v", n, err)
			}
		}
	}
}

func TestProtobufReadBufferShrinksAfterLargeFrame(t *testing.T) {
	long := framed(t, "ADDED", envelope(t, slices.Concat(tagged(1, 2, tagged(1, 2, []byte("long"))), tagged(2, 2, make([]byte, 8<<20)))))
	small := podEvent(t, "ADDED", "a", "1")
	r := new(wire.Scanner).Events(wire.Protobuf, io.MultiReader(bytes.NewReader(long), &repeatReader{of: small}))
	before := heap()
	for range 100 {
		if _, err := r.Next(); err != nil {
			t.Fatal(err)
		}
	}
	after := heap()
	runtime.KeepAlive(r)
	runtime.KeepAlive(long)
	if after > before+4<<20 {
		t.Errorf("%d bytes more than before", after-before)
	}
}
