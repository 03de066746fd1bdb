package wire_test

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"millrace/wire"
)

// repeated joins n generated elements with commas.
func repeated(n int, element func(i int) string) string {
	var b strings.Builder
	for i := range n {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(element(i))
	}
	return b.String()
}

func same(s string) func(int) string { return func(int) string { return s } }

// hostile holds pathological objects, each with one extremely large, repeated or nested field.
var hostile = map[string]string{
	"labels":    `{"metadata":{"name":"a","labels":{` + repeated(100000, func(i int) string { return fmt.Sprintf(`"%x":""`, i) }) + `}}}`,
	"one label": `{"metadata":{"name":"a","labels":{` + repeated(100000, same(`"":""`)) + `}}}`,
	"long labels": `{"metadata":{"name":"a","labels":{` +
		repeated(1000, func(i int) string { return fmt.Sprintf(`"%d":"%s"`, i, strings.Repeat("x", 1000)) }) + `}}}`,
	"coded labels": `{"metadata":{"name":"a","labels":{` + repeated(100000, func(i int) string { return fmt.Sprintf(`"\n%x":"\n"`, i) }) + `}}}`,
	"empty owners": `{"metadata":{"name":"a","ownerReferences":[` + repeated(10000, same(`{}`)) + `]}}`,
	"owners": `{"metadata":{"name":"a","ownerReferences":[` +
		repeated(10000, func(i int) string { return fmt.Sprintf(`{"kind":"K%d","name":"n%d","uid":"u%d"}`, i, i, i) }) + `]}}`,
	"managed fields": `{"metadata":{"name":"a","managedFields":[` + repeated(10000, same(`{"manager":"m","fieldsV1":{"f:a":{}}}`)) + `]}}`,
	"annotations":    `{"metadata":{"name":"a","annotations":{` + repeated(100000, func(i int) string { return fmt.Sprintf(`"%d":""`, i) }) + `}}}`,
	"finalizers":     `{"metadata":{"name":"a","finalizers":[` + repeated(100000, same(`""`)) + `]}}`,
	"depth":          `{"metadata":{"name":"a"},"x":` + strings.Repeat(`{"a":[`, 4999) + strings.Repeat(`]}`, 4999) + `}`,
	"a long name":    `{"metadata":{"name":"` + strings.Repeat("n", 1<<20) + `"}}`,
	"results": `{"metadata":{"name":"a"},"status":{"results":[` +
		repeated(100000, func(i int) string { return fmt.Sprintf(`{"name":"%d"}`, i) }) + `]}}`,
	"results over again": `{"metadata":{"name":"a"},"status":{` + repeated(20000, same(`"results":[{"name":"x"},{"name":"y"}]`)) + `}}`,
	"conditions": `{"metadata":{"name":"a"},"status":{"conditions":[` +
		repeated(20000, func(i int) string { return fmt.Sprintf(`{"type":"Ready","status":"%d"}`, i) }) + `]}}`,
}

// mostRetained limits the heap that a parsed object may use, in bytes per byte of input. The worst case is an object full of
// empty ownerReferences; the other test inputs need less than 10 bytes per byte.
const mostRetained = 32

// Guarantee 8: resource use is bounded for any input.
func TestMemoryIsProportionalToInput(t *testing.T) {
	facets := []wire.Facet{wire.NewFacet(`status.results[].name`), wire.NewFacet(`status.results[#]`), wire.NewFacet(`status.conditions[type=Ready].status`)}
	for what, raw := range hostile {
		t.Run(what, func(t *testing.T) {
			s := wire.NewScanner(facets...)
			stream := `{"type":"ADDED","object":` + raw + "}\n" + strings.Repeat(event("ADDED", "small", "1"), 40)
			r := s.Events(wire.JSON, strings.NewReader(stream))
			before := heap()
			o := next(t, r).Own()
			for range 40 {
				next(t, r)
			}
			held := int(heap() - before)
			if held > mostRetained*len(raw)+256<<10 {
				t.Errorf("%d bytes are held for %d bytes", held, len(raw))
			}
			if what != "empty owners" && held > 10*len(raw)+256<<10 {
				t.Errorf("%d bytes are held for %d bytes, which are not owners", held, len(raw))
			}
			if size := o.Size(); size > mostRetained*len(raw) || size < len(raw) {
				t.Errorf("Size() = %d for %d bytes of input", size, len(raw))
			}
			runtime.KeepAlive(o)
			// Once the object is collected, only the scanner's bounded set of interned strings should remain.
			if left := heap() - before; left > 2<<20 {
				t.Errorf("%d bytes are left of it", left)
			}
			runtime.KeepAlive(s)
			runtime.KeepAlive(r)
			runtime.KeepAlive(stream)
		})
	}
}

// heap returns the size of the live heap. It collects twice, because sync.Pool contents survive one collection.
func heap() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func TestTooManyOwnersAreRejected(t *testing.T) {
	const most = 1 << 15
	raw := func(n int) string {
		return `{"metadata":{"name":"a","namespace":"n","ownerReferences":[` + repeated(n, same(`{}`)) + `]}}`
	}
	check(t, "as many as can be", len(scan(t, raw(most)).Owners()), most)
	_, err := wire.Scan(wire.JSON, []byte(raw(most+1)))
	bad, ok := errors.AsType[*wire.ScanError](err)
	if !ok || !errors.Is(err, wire.ErrManyOwners) || bad.Key.String() != "n/a" {
		t.Errorf("scanning one owner too many returned %v, want ErrManyOwners for n/a", err)
	}
	meta := append(tagged(1, 2, []byte("a")), []byte(strings.Repeat(string(tagged(13, 2, nil)), most))...)
	if _, err := wire.Scan(wire.Protobuf, envelope(t, tagged(1, 2, meta))); err != nil {
		t.Errorf("scanning the owners as protobuf returned %v, want nil", err)
	}
	meta = append(meta, tagged(13, 2, nil)...)
	if _, err := wire.Scan(wire.Protobuf, envelope(t, tagged(1, 2, meta))); !errors.Is(err, wire.ErrManyOwners) {
		t.Errorf("scanning one owner too many as protobuf returned %v, want ErrManyOwners", err)
	}
}

// Guarantee 8: Object.Size must match the heap that the object uses, because caches report the sum of sizes as their memory use.
func TestObjectSizeMatchesHeapUsage(t *testing.T) {
	phase := wire.NewFacet(`status.phase`)
	for name, raw := range map[string]string{"pod": pod, "big pod": string(bigPod)} {
		const n = 2000
		s := wire.NewScanner(phase)
		objects := make([]*wire.Object, n)
		before := heap()
		for i := range objects {
			o, err := s.Scan(wire.JSON, []byte(strings.Replace(raw, "hello-pod", fmt.Sprintf("pod-%05d", i), 1)))
			if err != nil {
				t.Fatal(err)
			}
			objects[i] = o
		}
		held, reported := int(heap()-before)/n, objects[0].Size()
		// Allow a margin: Size counts a string in full even if objects share it, and ignores allocator rounding.
		if held < reported*80/100 || held > reported*115/100 {
			t.Errorf("a %s uses %d bytes, but Size() = %d", name, held, reported)
		}
		runtime.KeepAlive(objects)
	}
}

// Guarantee 8: the reported size of a compressed object must match its heap use, including the field values extracted during the scan.
func TestCompressedSizeMatchesHeapUsage(t *testing.T) {
	const n = 500
	s := wire.NewScanner(wire.NewFacet(`status.log`))
	p, err := dictionary(t, scan(t, pod)).Packer()
	if err != nil {
		t.Fatal(err)
	}
	packed := make([]*wire.Packed, n)
	before, reported := heap(), 0
	for i := range packed {
		log := fmt.Sprintf(`,"log":%q`, strings.Repeat(fmt.Sprintf("%05d ", i), 150))
		o, err := s.Scan(wire.JSON, []byte(strings.Replace(pod, `"phase":"Running"`, `"phase":"Running"`+log, 1)))
		if err != nil {
			t.Fatal(err)
		}
		if packed[i] = p.Pack(o); packed[i] == nil {
			t.Fatal("Pack returned nil")
		}
		reported += packed[i].Size()
	}
	held := int(heap() - before)
	if held < reported*80/100 || held > reported*120/100 {
		t.Errorf("each object uses %d bytes, but Size() = %d", held/n, reported/n)
	}
	runtime.KeepAlive(packed)
}
