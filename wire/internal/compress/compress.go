// Package compress compresses small, similar byte strings with a shared zstd dictionary.
package compress

import (
	"fmt"
	"slices"
	"sync"

	"github.com/klauspost/compress/zstd"
)

const (
	// MaxDictionarySize is the most sample data that a Dictionary keeps. At half this
	// size, compressed pods and TaskRuns take 9% more memory.
	MaxDictionarySize = 224 << 10
	// windowSize covers the dictionary and an unusually large object.
	windowSize = 512 << 10
	// frameMagic starts every zstd frame. Blobs omit it to save four bytes each.
	frameMagic = "\x28\xb5\x2f\xfd"
)

// Dictionary is the raw bytes of sample objects; trained entropy tables would save at
// most two more bytes per object. After Train it is safe for concurrent use.
type Dictionary struct {
	content []byte
	decoder *zstd.Decoder
	buffers sync.Pool // of *decodeBuffers
}

type decodeBuffers struct{ frame, raw []byte }

// Train fills the dictionary from samples, and overwrites the elements of that slice.
// Decompress rejects results larger than maxSize.
func (d *Dictionary) Train(samples [][]byte, maxSize uint64) (err error) {
	for i, sample := range samples {
		samples[i] = sample[:min(len(sample), MaxDictionarySize)]
	}
	d.content = slices.Concat(chooseContent(samples)...)
	d.decoder, err = zstd.NewReader(nil, zstd.WithDecoderDictRaw(0, d.content), zstd.WithDecoderMaxMemory(maxSize))
	return err
}

// Size returns the dictionary's memory in bytes, excluding its decoder.
func (d *Dictionary) Size() int { return cap(d.content) }

// Decompress passes the original bytes of a blob to read, which must not retain them.
func (d *Dictionary) Decompress(blob string, read func(raw []byte) error) error {
	b, _ := d.buffers.Get().(*decodeBuffers)
	if b == nil {
		b = &decodeBuffers{}
	}
	defer d.buffers.Put(b)
	b.frame = append(append(b.frame[:0], frameMagic...), blob...)
	raw, err := d.decoder.DecodeAll(b.frame, b.raw[:0])
	if err != nil {
		return fmt.Errorf("unpack: %w", err)
	}
	b.raw = raw
	return read(raw)
}

// Level trades compression time for size.
type Level zstd.EncoderLevel

// The compression levels. At zstd's levels default, better and best, a pod takes 742,
// 719 and 719 bytes and 0.06, 0.1 and 2 ms, and the encoder takes 3, 9 and 72 MB.
const (
	Fastest = Level(zstd.SpeedFastest)
	Better  = Level(zstd.SpeedBetterCompression)
)

// Encoder compresses with one Dictionary. It is not safe for concurrent use.
type Encoder struct {
	encoder *zstd.Encoder
	frame   []byte
}

// NewEncoder returns an Encoder that uses d.
func (d *Dictionary) NewEncoder(level Level) (Encoder, error) {
	e, err := zstd.NewWriter(nil,
		zstd.WithEncoderDictRaw(0, d.content),
		zstd.WithEncoderLevel(zstd.EncoderLevel(level)),
		zstd.WithAllLitEntropyCompression(true), // Text that is not in the dictionary still compresses.
		zstd.WithEncoderConcurrency(1),
		zstd.WithLowerEncoderMem(true),
		zstd.WithWindowSize(windowSize),
		zstd.WithSingleSegment(true),
		zstd.WithEncoderCRC(false))
	return Encoder{encoder: e}, err
}

// Compress returns the blob for raw, valid until the next call.
func (e *Encoder) Compress(raw []byte) []byte {
	e.frame = e.encoder.EncodeAll(raw, e.frame[:0])
	return e.frame[len(frameMagic):]
}
