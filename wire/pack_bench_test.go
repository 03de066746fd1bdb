package wire_test

import (
	"runtime"
	"testing"

	"millrace/wire"
)

// BenchmarkPack measures compression, and reports the memory per compressed object, excluding the dictionary.
func BenchmarkPack(b *testing.B) {
	for _, k := range packables {
		b.Run(k.name, func(b *testing.B) {
			objects := k.some(b, 2, 500)
			p := packer(b, k.some(b, 1, 40)...)
			packed := make([]*wire.Packed, len(objects))
			for i, o := range objects { // warm up the compressor's buffers
				packed[i] = p.Pack(o)
			}
			clear(packed)
			before := heap()
			for i, o := range objects {
				packed[i] = p.Pack(o)
			}
			taken, raw, size := heap()-before, 0, 0
			for i, o := range objects {
				raw += len(o.Bytes())
				size += packed[i].Size()
			}
			for i := 0; b.Loop(); i++ {
				p.Pack(objects[i%len(objects)])
			}
			b.ReportMetric(float64(raw)/float64(len(objects)), "wire-B/object")
			b.ReportMetric(float64(size)/float64(len(objects)), "size-B/object")
			b.ReportMetric(float64(taken)/float64(len(objects)), "heap-B/object")
			runtime.KeepAlive(packed)
			runtime.KeepAlive(p)
		})
	}
}

func BenchmarkUnpack(b *testing.B) {
	for _, k := range packables {
		b.Run(k.name, func(b *testing.B) {
			objects := k.some(b, 2, 100)
			p := packer(b, k.some(b, 1, 40)...)
			packed := make([]*wire.Packed, len(objects))
			for i, o := range objects {
				packed[i] = p.Pack(o)
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				if _, err := packed[i%len(packed)].Object(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkDictionary reports the memory used by a compression dictionary with its decoder, and by a compressor (Packer).
func BenchmarkDictionary(b *testing.B) {
	k := packables[0]
	samples, o := k.some(b, 1, 40), k.some(b, 2, 1)[0]
	var first, second int64
	for b.Loop() {
		before := heap()
		d := dictionary(b, samples...)
		p, err := d.Packer()
		if err != nil {
			b.Fatal(err)
		}
		packed := p.Pack(o)
		both := heap()
		runtime.KeepAlive(p)
		alone := heap()
		if _, err := packed.Object(); err != nil {
			b.Fatal(err)
		}
		first, second = first+alone-before, second+both-alone
	}
	b.ReportMetric(float64(first)/float64(b.N), "B/dictionary")
	b.ReportMetric(float64(second)/float64(b.N), "B/packer")
}
