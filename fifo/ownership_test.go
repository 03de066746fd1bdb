package fifo_test

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"millrace/fifo"
	"millrace/wire"
)

// objectState returns the JSON of an object of realistic size.
func objectState(name, version string) string {
	return fmt.Sprintf(`{"metadata":{"namespace":"n","name":%q,"uid":"u-%s","resourceVersion":%q,"labels":{"of":%q},`+
		`"managedFields":[{"manager":"m"}]},"spec":{"text":%q}}`,
		name, name, version, name, strings.Repeat(name+" ", 1000))
}

// read feeds a watch stream to the FIFO, as a reflector does.
func read(t *testing.T, f *fifo.FIFO, stream string) {
	t.Helper()
	events := new(wire.Scanner).Events(wire.JSON, strings.NewReader(stream))
	give := map[wire.EventType]func(*wire.Object) error{wire.Added: f.Add, wire.Modified: f.Update, wire.Deleted: f.Delete}
	for {
		e, err := events.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}
		if err := give[e.Type](e.Object); err != nil {
			t.Fatal(err)
		}
	}
}

func cutting(path ...string) func(*wire.Object) (*wire.Object, error) {
	paths := []wire.Path{path}
	return func(o *wire.Object) (*wire.Object, error) { return o.Cut(paths...) }
}

// Guarantee 13: queued objects share no memory with the read buffer.
// The scanner reuses its buffer for the next event. Race builds also overwrite the buffer with garbage.
func TestQueuedObjectsDoNotShareTheReadBuffer(t *testing.T) {
	for name, cfg := range map[string]fifo.Config{
		"without a transform":       {},
		"transform strips a field":  {Transform: cutting("metadata", "managedFields")},
		"transform changes nothing": {Transform: cutting("status")},
	} {
		t.Run(name, func(t *testing.T) {
			r := newFixture(t, cfg)
			read(t, r.FIFO, `{"type":"ADDED","object":`+objectState("a", "1")+`}
{"type":"ADDED","object":`+objectState("b", "2")+`}
{"type":"MODIFIED","object":`+objectState("b", "3")+`}
{"type":"DELETED","object":`+objectState("a", "4")+`}
{"type":"ADDED","object":`+objectState("c", "5")+`}`)
			var popped []*wire.Object
			for !r.Idle() {
				err := r.Pop(t.Context(), func(e fifo.Entry) error {
					for _, d := range e.Deltas {
						popped = append(popped, d.Object)
					}
					return r.store.take(e)
				})
				if err != nil {
					t.Fatal(err)
				}
			}
			want := []string{"a@4", "b@2", "b@3", "c@5"}
			if len(popped) != len(want) {
				t.Fatalf("%v, want %v", popped, want)
			}
			for i, o := range popped {
				name, version, _ := strings.Cut(want[i], "@")
				sent, err := wire.Scan(wire.JSON, []byte(objectState(name, version)))
				if err != nil {
					t.Fatal(err)
				}
				if cfg.Transform != nil {
					if sent, err = cfg.Transform(sent); err != nil {
						t.Fatal(err)
					}
				}
				label, _ := o.Label("of")
				if string(o.Bytes()) != string(sent.Bytes()) || o.String() != "n/"+want[i] || label != name {
					t.Errorf("%s has label %q and the bytes\n%.300s\nwant\n%.300s", o, label, o.Bytes(), sent.Bytes())
				}
			}
		})
	}
}

// Copying an object takes four allocations: the struct, its bytes, its labels and its identifying strings. The
// queue may add one more for the entry.
func TestQueueingAnEventAllocatesOnlyObjectCopyAndQueueEntry(t *testing.T) {
	events := new(wire.Scanner).Events(wire.JSON,
		&endless{text: fmt.Sprintf(`{"type":"MODIFIED","object":%s}{"type":"MODIFIED","object":%s}`, run("1"), run("2"))})
	next := func() *wire.Object {
		e, err := events.Next()
		if err != nil {
			t.Fatal(err)
		}
		return e.Object
	}
	keep := cutting("metadata", "managedFields")
	kept := testing.AllocsPerRun(500, func() {
		if _, err := keep(next()); err != nil {
			t.Fatal(err)
		}
	})
	r := newFixture(t, fifo.Config{Transform: keep})
	popped := testing.AllocsPerRun(500, func() {
		if err := r.Update(next()); err != nil {
			t.Fatal(err)
		}
		if err := r.Pop(t.Context(), r.store.take); err != nil {
			t.Fatal(err)
		}
	})
	if kept > 4 || popped > kept+1 {
		t.Errorf("%v allocations to copy an object, %v including the FIFO; want at most 4, plus 1", kept, popped)
	}
}

// Guarantee 2: an object that is already cached at the same resourceVersion is not queued or copied.
func TestRelistDoesNotCopyUnchangedObjects(t *testing.T) {
	const n = 500
	var items []string
	for i := range n {
		items = append(items, objectState(fmt.Sprint("pod-", i), fmt.Sprint(i+1)))
	}
	list := `{"items":[` + strings.Join(items, ",") + `]}`
	r := newFixture(t, fifo.Config{Transform: cutting("metadata", "managedFields")})
	var scanner wire.Scanner
	read := func() {
		r.Begin()
		_, err := scanner.List(wire.JSON, strings.NewReader(list), func(o *wire.Object, err error) error {
			if err != nil {
				return err
			}
			return r.Item(o)
		})
		if err != nil {
			t.Fatal(err)
		}
		r.Commit("1000")
		r.pop()
	}
	allocated := func(f func()) uint64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		f()
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	first, again := allocated(read), allocated(read)
	if first < uint64(len(list)) {
		t.Errorf("the initial list of %d bytes allocated only %d, so its objects were not copied", len(list), first)
	}
	// Allow for the read buffer, the set of listed keys, and three short strings per object.
	if most := uint64(200*n + 64<<10); again > most {
		t.Errorf("an unchanged relist allocated %d bytes for %d bytes of input, want at most %d", again, len(list), most)
	}
}
