package wire_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/wire"
)

// namedPod is a pod with kind and apiVersion, as in a watch event or a GET response.
const namedPod = `{"kind":"Pod","apiVersion":"v1",` + podMembers

// forEachBorrowed reads one pod as a watch event and as a list item, in JSON and in protobuf. It calls the callback with each
// object while the object still points into the read buffer (is "borrowed").
func forEachBorrowed(t *testing.T, see func(way string, o *wire.Object)) {
	t.Helper()
	sent := podOf(t, []byte(pod))
	body := marshalled(t, sent)
	for way, stream := range map[string]string{
		"event":          `{"type":"ADDED","object":` + namedPod + `}`,
		"protobuf event": string(framed(t, "ADDED", encodeProtobuf(t, sent))),
	} {
		f := wire.JSON
		if way != "event" {
			f = wire.Protobuf
		}
		e, err := new(wire.Scanner).Events(f, strings.NewReader(stream)).Next()
		if err != nil {
			t.Fatalf("reading the %s failed: %v", way, err)
		}
		see(way, e.Object)
	}
	item := func(way string) func(o *wire.Object, err error) error {
		return func(o *wire.Object, err error) error {
			if err == nil {
				see(way, o)
			}
			return err
		}
	}
	for way, list := range map[string]string{
		"item":      `{"kind":"List","items":[` + namedPod + `]}`,
		"bare item": `{"kind":"PodList","apiVersion":"v1","items":[{` + podMembers + `]}`,
	} {
		if _, err := new(wire.Scanner).List(wire.JSON, strings.NewReader(list), item(way)); err != nil {
			t.Fatalf("listing the %s failed: %v", way, err)
		}
	}
	if _, err := new(wire.Scanner).List(wire.Protobuf, bytes.NewReader(listOf(t, "PodList", tagged(2, 2, body))), item("protobuf item")); err != nil {
		t.Fatal(err)
	}
}

// scanStandalone returns the test pod scanned directly, outside a list or watch.
func scanStandalone(t *testing.T, f wire.Format) *wire.Object {
	t.Helper()
	if f == wire.Protobuf {
		return scanProtobuf(t, podOf(t, []byte(pod)))
	}
	return scan(t, namedPod)
}

// sameObject compares the bytes and metadata of two objects.
func sameObject(t *testing.T, what string, got, want *wire.Object) {
	t.Helper()
	if !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Fatalf("%s:\n%s\nwant\n%s", what, got.Bytes(), want.Bytes())
	}
	facts := func(o *wire.Object) string {
		var labels strings.Builder
		for k, v := range o.Labels() {
			labels.WriteString(k + "=" + v + ",")
		}
		return fmt.Sprint(o, o.UID(), o.Generation(), o.Deleting(), labels.String(), o.Owners(), o.Format(), o.Size(), o.Saved())
	}
	check(t, what, facts(got), facts(want))
}

// Guarantee 11: a list or watch returns objects that point into its read buffer. Each must equal the same object parsed on its own with Scan.
func TestZeroCopyObjectFromListOrWatchEqualsDirectlyParsedObject(t *testing.T) {
	forEachBorrowed(t, func(way string, o *wire.Object) {
		want := scanStandalone(t, o.Format())
		sameObject(t, way, o, want)
		sameObject(t, way+", owned", o.Own(), want)
		if o.Own() == o {
			t.Errorf("%s: the object is not borrowed", way)
		}
		if own := o.Own(); own.Own() != own {
			t.Errorf("%s: Own copied an object that was already owned", way)
		}
		if wire.Changed(o, want) || wire.Changed(want, o) {
			t.Errorf("%s: changed", way)
		}
		got, err := wire.Decode[corev1.Pod](o)
		if err != nil || !bytes.Equal(marshalled(t, &got), marshalled(t, podOf(t, []byte(pod)))) {
			t.Errorf("%s: decoded %v, %v", way, got, err)
		}
	})
}

// Guarantee 11: stripping fields returns a copy that does not point into the read buffer, so caching the result needs no second copy.
func TestStrippingFieldsCopiesObjectOutOfReadBuffer(t *testing.T) {
	for _, paths := range [][]wire.Path{
		{managedFields, lastApplied},
		{managedFields},
		{{"metadata", "labels"}, managedFields},
		{{"metadata"}},
		{{"status"}},
	} {
		forEachBorrowed(t, func(way string, o *wire.Object) {
			c := cut(t, o, paths...)
			sameObject(t, fmt.Sprint(way, paths), c, cut(t, scanStandalone(t, o.Format()), paths...))
			if c.Own() != c {
				t.Errorf("%s: Cut(%v) returned a borrowed object", way, paths)
			}
			// Stripping fields shifts the remaining bytes, so stripping another field from the result must use the new offsets.
			sameObject(t, way, cut(t, c, lastApplied), cut(t, scanStandalone(t, o.Format()), append(paths, lastApplied)...))
		})
	}
	forEachBorrowed(t, func(way string, o *wire.Object) {
		if c := cut(t, o, wire.Path{"metadata", "finalizers"}); c != o {
			t.Errorf("%s: Cut made a copy although it removed nothing", way)
		}
	})
}

// Guarantee 11: a watch event's object is copied once if the caller keeps it, and not at all otherwise.
func TestWatchEventObjectIsCopiedOnceIfKeptAndNeverIfDiscarded(t *testing.T) {
	frame := `{"type":"MODIFIED","object":` + string(bigPod) + `}`
	r := new(wire.Scanner).Events(wire.JSON, &repeatReader{of: []byte(frame)})
	size := len(bigPod)
	if n := bytesPerRun(t, func() { next(t, r) }); n > 300 {
		t.Errorf("allocated %d bytes for a discarded event", n)
	}
	if n := bytesPerRun(t, func() { next(t, r).Own() }); n < size || n > size*3/2 {
		t.Errorf("%d bytes for an event of %d that is kept", n, size)
	}
	left := len(cut(t, scan(t, string(bigPod)), managedFields, lastApplied).Bytes())
	if n := bytesPerRun(t, func() { cut(t, next(t, r), managedFields, lastApplied) }); n < left || n > left*3/2 {
		t.Errorf("%d bytes for an event of which %d are kept", n, left)
	}
}

func next(tb testing.TB, r *wire.EventReader) *wire.Object {
	tb.Helper()
	e, err := r.Next()
	if err != nil {
		tb.Fatal(err)
	}
	return e.Object
}

// bytesPerRun returns the average number of bytes that one call of f allocates.
func bytesPerRun(t *testing.T, f func()) int {
	t.Helper()
	const runs = 200
	var before, after runtime.MemStats
	f()
	runtime.ReadMemStats(&before)
	for range runs {
		f()
	}
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc-before.TotalAlloc) / runs
}

// A watch event's object is valid only until the next call to Next. The object's key and resourceVersion stay valid, and so does a copy made with Object.Own.
func TestReadingNextEventOverwritesUncopiedObject(t *testing.T) {
	r := events(event("ADDED", "a", "1") + event("ADDED", "b", "2"))
	borrowed := next(t, r)
	key, version, own := borrowed.Key(), borrowed.ResourceVersion(), borrowed.Own()
	next(t, r)
	check(t, "borrowed object", borrowed.Key().Name, "b")
	check(t, "its key", key.Name, "a")
	check(t, "its resourceVersion", version, "1")
	check(t, "owned copy", own.String(), "n/a@1")
	if !strings.Contains(string(own.Bytes()), `"name":"a"`) {
		t.Errorf("the owned copy holds %s, want the object a", own.Bytes())
	}
}
