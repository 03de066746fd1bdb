package reflector

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// noopSink is a Sink that discards every call.
type noopSink struct{}

func (noopSink) Begin()                    {}
func (noopSink) Item(*wire.Object) error   { return nil }
func (noopSink) Keep(types.NamespacedName) {}
func (noopSink) Found(*wire.Object) error  { return nil }
func (noopSink) Gone(types.NamespacedName) {}
func (noopSink) Commit(string)             {}
func (noopSink) Abort()                    {}
func (noopSink) Add(*wire.Object) error    { return nil }
func (noopSink) Update(*wire.Object) error { return nil }
func (noopSink) Delete(*wire.Object) error { return nil }
func (noopSink) Bookmark(string)           {}
func (noopSink) Resync()                   {}

const benchEvents = 1000

// benchStream returns a watch stream of objects of about 2 KB each.
func benchStream() []byte {
	var b bytes.Buffer
	filler := strings.Repeat("x", 1800)
	for i := range benchEvents {
		fmt.Fprintf(&b, `{"type":"MODIFIED","object":{"metadata":{"name":"pod-%d",`+
			`"namespace":"default","uid":"u","resourceVersion":"%d"},"spec":{"x":%q}}}`+"\n", i, i+10, filler)
	}
	return b.Bytes()
}

// BenchmarkEvent measures the reflector's cost per watch event. It should allocate no more than
// BenchmarkFramesAlone, which only parses the stream.
func BenchmarkEvent(b *testing.B) {
	stream := benchStream()
	r := New(nil, "pods", noopSink{}, Config{})
	b.ReportAllocs()
	b.SetBytes(int64(len(stream) / benchEvents))
	for i := 0; i < b.N; i += benchEvents {
		o := requestResult{rv: "9"}
		if err := r.readEvents(r.scanner.Events(wire.JSON, bytes.NewReader(stream)), &o, &relistTimer{}); !isEOF(err) {
			b.Fatal(err)
		}
	}
}

func BenchmarkFramesAlone(b *testing.B) {
	stream := benchStream()
	var scanner wire.Scanner
	b.ReportAllocs()
	b.SetBytes(int64(len(stream) / benchEvents))
	for i := 0; i < b.N; i += benchEvents {
		events := scanner.Events(wire.JSON, bytes.NewReader(stream))
		for {
			if _, err := events.Next(); err != nil {
				if !isEOF(err) {
					b.Fatal(err)
				}
				break
			}
		}
	}
}
