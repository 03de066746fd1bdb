package wire_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"millrace/wire"
)

func dictionary(tb testing.TB, samples ...*wire.Object) *wire.Dictionary {
	tb.Helper()
	d, err := wire.NewDictionary(samples)
	if err != nil {
		tb.Fatal(err)
	}
	return d
}

func packer(tb testing.TB, samples ...*wire.Object) *wire.Packer {
	tb.Helper()
	p, err := dictionary(tb, samples...).Packer()
	if err != nil {
		tb.Fatal(err)
	}
	return p
}

func unpacked(tb testing.TB, p *wire.Packed) *wire.Object {
	tb.Helper()
	o, err := p.Object()
	if err != nil {
		tb.Fatal(err)
	}
	return o
}

// objectsIdentical returns an error that describes the first difference between two objects.
func objectsIdentical(a, b *wire.Object) error {
	ac, aok := a.Controller()
	bc, bok := b.Controller()
	switch {
	case a.Key() != b.Key(), a.UID() != b.UID(), a.ResourceVersion() != b.ResourceVersion():
		return fmt.Errorf("%s (%s) and %s (%s)", a, a.UID(), b, b.UID())
	case a.Generation() != b.Generation(), a.Deleting() != b.Deleting(), a.Format() != b.Format(), a.Saved() != b.Saved():
		return fmt.Errorf("generation %d, %d; deleting %v, %v; format %s, %s; saved %d, %d",
			a.Generation(), b.Generation(), a.Deleting(), b.Deleting(), a.Format(), b.Format(), a.Saved(), b.Saved())
	case !maps.Equal(maps.Collect(a.Labels()), maps.Collect(b.Labels())), !slices.Equal(a.Owners(), b.Owners()), ac != bc, aok != bok:
		return fmt.Errorf("labels %v, %v; owners %v, %v", maps.Collect(a.Labels()), maps.Collect(b.Labels()), a.Owners(), b.Owners())
	case !bytes.Equal(a.Bytes(), b.Bytes()):
		return fmt.Errorf("bytes\n%s\n%s", a.Bytes(), b.Bytes())
	case a.Size() != b.Size():
		return fmt.Errorf("size %d, %d", a.Size(), b.Size())
	}
	return nil
}

// Guarantee 13: compression is lossless.
func TestCompressionRoundTrips(t *testing.T) {
	for _, k := range packables {
		t.Run(k.name, func(t *testing.T) {
			p := packer(t, k.some(t, 1, 12)...)
			for _, o := range k.some(t, 2, 50) {
				packed := p.Pack(o)
				if packed == nil {
					t.Fatalf("%s is not packed", o)
				}
				if packed.Key() != o.Key() || packed.UID() != o.UID() || packed.ResourceVersion() != o.ResourceVersion() || packed.String() != o.String() {
					t.Errorf("%s is identified as %s after compression", o, packed)
				}
				if packed.PlainSize() != o.Size() {
					t.Errorf("%s: Size() = %d, but PlainSize() = %d", o, o.Size(), packed.PlainSize())
				}
				if packed.Size() > o.Size()/4 {
					t.Errorf("%s takes %d bytes of %d", o, packed.Size(), o.Size())
				}
				back := unpacked(t, packed)
				if err := objectsIdentical(o, back); err != nil {
					t.Error(err)
				}
				// Comparing and stripping fields must also work on the decompressed object.
				if wire.Changed(o, back) {
					t.Errorf("%s has changed", o)
				}
				if err := objectsIdentical(cut(t, o, wire.Path{"metadata", "labels"}), cut(t, back, wire.Path{"metadata", "labels"})); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

// Guarantee 13: compression is lossless. The test skips objects that Pack leaves uncompressed, as small ones often are.
func TestCompressionRoundTripsRandomObjects(t *testing.T) {
	var objects []*wire.Object
	for seed := range uint64(4000) {
		w := writer{Rand: rand.New(rand.NewPCG(seed, 1))}
		w.object()
		if o, err := wire.Scan(wire.JSON, []byte(w.String())); err == nil {
			objects = append(objects, o)
		}
		objects = append(objects, scanProtobuf(t, randomPod(rand.New(rand.NewPCG(seed, 3)))))
	}
	p, came := packer(t, objects[:200]...), 0
	for i, o := range objects {
		if i%3 == 0 {
			o = cut(t, o, wire.Path{"metadata", "annotations"})
		}
		if packed := p.Pack(o); packed != nil {
			came++
			if err := objectsIdentical(o, unpacked(t, packed)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if came < len(objects)/3 {
		t.Errorf("only %d of %d objects were packed: the random inputs no longer cover enough cases", came, len(objects))
	}
}

func TestIncompressibleObjectStaysUncompressed(t *testing.T) {
	p := packer(t, scan(t, pod))
	if p.Pack(scan(t, `{"x":[7]}`)) != nil {
		t.Error("a tiny object was compressed")
	}
	if p.Pack(scan(t, pod)) == nil {
		t.Error("the dictionary itself was not packed")
	}
	long := strings.Replace(pod, "7b0d2c9e-4c1f-4f0e-8f43-7f7a0c2b9a11", strings.Repeat("u", 300), 1)
	if p.Pack(scan(t, long)) != nil {
		t.Error("an object whose UID exceeds 255 bytes was compressed")
	}
}

// After a field such as labels is stripped from an object's bytes, only the parsed metadata has it. Decompression
// parses the bytes again, so it would lose that field.
func TestObjectWithStrippedMetadataIsNotCompressed(t *testing.T) {
	p := packer(t, scan(t, pod))
	for _, path := range []string{"labels", "ownerReferences", "generation", "uid"} {
		if p.Pack(cut(t, scan(t, pod), wire.Path{"metadata", path})) != nil {
			t.Errorf("packed without %s", path)
		}
	}
	o := cut(t, scan(t, pod), managedFields, lastApplied)
	if packed := p.Pack(o); packed == nil {
		t.Error("an object without managedFields stays plain")
	} else if got := unpacked(t, packed).Saved(); got != o.Saved() || got == 0 {
		t.Errorf("%d bytes saved, %d before", got, o.Saved())
	}
}

// Only 4 of the 200 training samples have the spec.kind "rare". The compression dictionary must still include their content.
func TestDictionaryAlsoCompressesObjectsThatAreRareInTrainingSamples(t *testing.T) {
	var samples, rare []*wire.Object
	for i := range 200 {
		kind := "common"
		if i%50 == 7 {
			kind = "rare"
		}
		o := scan(t, fmt.Sprintf(`{"metadata":{"name":"o%d"},"spec":{"kind":%q,"text":%q}}`, i, kind, stringNamed(kind, 3000)))
		if samples = append(samples, o); kind == "rare" {
			rare = append(rare, o)
		}
	}
	p := packer(t, samples...)
	for _, o := range rare {
		if packed := p.Pack(o); packed == nil || packed.BlobLen() > 100 {
			t.Errorf("%s compresses poorly, so the dictionary lacks its shape: %s", o, packed)
		}
	}
}

// stringNamed returns n pseudo-random letters, seeded by kind.
func stringNamed(kind string, n int) string {
	r := rand.New(rand.NewPCG(uint64(kind[0]), 1))
	b := make([]byte, n)
	for i := range b {
		b[i] = byte('a' + r.IntN(26))
	}
	return string(b)
}

// Guarantee 13: compression is lossless. An object stays readable after a newer dictionary replaces the one that
// it was compressed with.
func TestObjectCompressedWithOldDictionaryStaysReadable(t *testing.T) {
	k := packables[2]
	objects := k.some(t, 3, 30)
	var all []*wire.Packed
	for i, o := range objects {
		all = append(all, packer(t, k.some(t, uint64(i/10), 4+i/10)...).Pack(o))
	}
	for i, p := range all {
		if err := objectsIdentical(objects[i], unpacked(t, p)); err != nil {
			t.Error(err)
		}
	}
}

func TestDictionarySizeIsLimited(t *testing.T) {
	if got := dictionary(t, packables[1].some(t, 1, 40)...).Size(); got != wire.DictionarySize {
		t.Errorf("%d bytes", got)
	}
	empty := packer(t)
	o := packables[2].some(t, 1, 1)[0]
	if p := empty.Pack(o); p == nil {
		t.Error("nothing is packed without a sample")
	} else if err := objectsIdentical(o, unpacked(t, p)); err != nil {
		t.Error(err)
	}
}

func TestConcurrentDecompressionIsSafe(t *testing.T) {
	objects := packables[2].some(t, 4, 40)
	p := packer(t, objects[:8]...)
	var all []*wire.Packed
	for _, o := range objects {
		all = append(all, p.Pack(o))
	}
	var readers sync.WaitGroup
	for range 8 {
		readers.Go(func() {
			for i, p := range all {
				o, err := p.Object()
				if err == nil {
					err = objectsIdentical(objects[i], o)
				}
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	readers.Wait()
}

// Corrupt compressed data may yield an error or different bytes, but never a panic or an object with a different
// key.
func TestCorruptCompressedDataNeverPanicsOrChangesObjectKey(t *testing.T) {
	o := packables[2].some(t, 5, 1)[0]
	p := packer(t, packables[2].some(t, 1, 8)...).Pack(o)
	failed := 0
	for i := range p.BlobLen() {
		back, err := p.Damaged(i).Object()
		var decode *wire.DecodeError
		switch {
		case errors.As(err, &decode) && decode.Key == o.Key():
			failed++
		case err != nil:
			t.Errorf("with byte %d damaged, got the unexpected error %v", i, err)
		case back.Key() != o.Key():
			t.Errorf("byte %d: it is now %s", i, back.Key())
		}
	}
	if failed < p.BlobLen()/4 {
		t.Errorf("%d of %d damages were found", failed, p.BlobLen())
	}
}

// FuzzPack checks that any object survives compression with a dictionary trained on any other object.
func FuzzPack(f *testing.F) {
	f.Add([]byte(pod), []byte(pod))
	f.Add([]byte(`{"metadata":{"labels":{"a":"b","a":"c"}}}`), []byte(`{"metadata":{"name":"a"}}`))
	f.Add(encodeProtobuf(f, podOf(f, []byte(pod))), []byte(pod))
	f.Fuzz(func(t *testing.T, raw, sample []byte) {
		for _, format := range []wire.Format{wire.JSON, wire.Protobuf} {
			o, err := wire.Scan(format, raw)
			if err != nil {
				continue
			}
			var samples []*wire.Object
			if s, err := wire.Scan(wire.JSON, sample); err == nil {
				samples = append(samples, s)
			}
			packed := packer(t, samples...).Pack(o)
			if packed == nil {
				continue
			}
			back, err := packed.Object()
			if err == nil {
				err = objectsIdentical(o, back)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestObjectStillInReadBufferCanBeCompressed(t *testing.T) {
	p, err := dictionary(t, scan(t, pod)).Packer()
	if err != nil {
		t.Fatal(err)
	}
	forEachBorrowed(t, func(way string, o *wire.Object) {
		packed := p.Pack(o)
		if packed == nil {
			t.Fatalf("%s: Pack returned nil", way)
		}
		back, err := packed.Object()
		if err != nil {
			t.Fatal(err)
		}
		sameObject(t, way, back, o.Own())
	})
	phase := wire.NewFacet(`status.phase`)
	e, err := wire.NewScanner(phase).Events(wire.JSON, strings.NewReader(`{"type":"ADDED","object":`+pod+`}`)).Next()
	if err != nil {
		t.Fatal(err)
	}
	if value, known := p.Pack(e.Object).Facet(phase); value != "Running" || !known {
		t.Errorf("its phase is %q, %t", value, known)
	}
}

// The output of the fast compression level must be at most 10% larger than that of the default level.
func TestFastCompressionRoundTrips(t *testing.T) {
	for _, k := range packables {
		d := dictionary(t, k.some(t, 1, 40)...)
		quick, err := d.QuickPacker()
		if err != nil {
			t.Fatal(err)
		}
		thorough, err := d.Packer()
		if err != nil {
			t.Fatal(err)
		}
		quickly, well := 0, 0
		for _, o := range k.some(t, 2, 100) {
			packed := quick.Pack(o)
			if packed == nil {
				t.Fatalf("%s: %s cannot be packed", k.name, o)
			}
			if back := unpacked(t, packed); !bytes.Equal(back.Bytes(), o.Bytes()) || back.Key() != o.Key() || back.ResourceVersion() != o.ResourceVersion() {
				t.Errorf("%s: %s has come back as %s", k.name, o, back)
			}
			quickly, well = quickly+packed.Size(), well+thorough.Pack(o).Size()
		}
		if float64(quickly) > 1.1*float64(well) {
			t.Errorf("%s: %d bytes with QuickPacker, %d with Packer", k.name, quickly, well)
		}
	}
}

func TestKeptLabelsAreReadableWithoutDecompressing(t *testing.T) {
	for labels, wantKnown := range map[string]bool{
		``:                                      true,
		`"app":"web","empty":"","z":"last"`:     true,
		`"app":"web","":"invalid"`:              false,
		`"` + strings.Repeat("k", 317) + `":""`: false, // the longest valid key
	} {
		o := scan(t, `{"metadata":{"name":"a","labels":{`+labels+`}},"spec":"`+strings.Repeat("compressible ", 200)+`"}`)
		p := packer(t, packables[0].some(t, 1, 12)...)
		if _, _, known := p.Pack(o).Label("app"); known {
			t.Errorf("%s: the labels were kept without KeepLabels", labels)
		}
		p.KeepLabels = true
		packed := p.Pack(o)
		for _, key := range []string{"app", "empty", "z", "ap", "web"} {
			want, wantSet := o.Label(key)
			if got, set, known := packed.Label(key); known != wantKnown || known && (got != want || set != wantSet) {
				t.Errorf("%s: Label(%q) = %q, %v, %v; want %q, %v, %v", labels, key, got, set, known, want, wantSet, wantKnown)
			}
		}
		if err := objectsIdentical(o, unpacked(t, packed)); err != nil {
			t.Error(err)
		}
	}
}
