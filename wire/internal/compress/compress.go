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
	// windowSize is the zstd window, large enough for the dictionary plus an unusually large
	// object.
	windowSize = 512 << 10
	// frameMagic starts every zstd frame. Compress strips it to save four bytes per object.
	frameMagic = "\x28\xb5\x2f\xfd"
)

// Dictionary is a zstd dictionary that consists of the raw bytes of sample objects. It has no
// entropy tables, which would save at most two bytes per object. After Train it is safe for
// concurrent use.
type Dictionary struct {
	content    []byte
	decoder    *zstd.Decoder
	bufferPool sync.Pool // holds *decodeBuffers
}

type decodeBuffers struct{ compressed, decompressed []byte }

// Train fills the dictionary from samples, and overwrites the elements of that slice.
// Decompress rejects results larger than maxSize.
func (d *Dictionary) Train(samples [][]byte, maxSize uint64) (err error) {
	for i, sample := range samples {
		samples[i] = sample[:min(len(sample), MaxDictionarySize)]
	}
	d.content = slices.Concat(chooseDictionaryContent(samples)...)
	d.decoder, err = zstd.NewReader(nil, zstd.WithDecoderDictRaw(0, d.content), zstd.WithDecoderMaxMemory(maxSize))
	return err
}

// Size returns the dictionary's memory in bytes, excluding its decoder.
func (d *Dictionary) Size() int { return cap(d.content) }

// Decompress decompresses blob and passes the result to read, which must not retain it.
func (d *Dictionary) Decompress(blob string, read func(raw []byte) error) error {
	b, _ := d.bufferPool.Get().(*decodeBuffers)
	if b == nil {
		b = &decodeBuffers{}
	}
	defer d.bufferPool.Put(b)
	b.compressed = append(append(b.compressed[:0], frameMagic...), blob...)
	raw, err := d.decoder.DecodeAll(b.compressed, b.decompressed[:0])
	if err != nil {
		return fmt.Errorf("decompress object: %w", err)
	}
	b.decompressed = raw
	return read(raw)
}

// Level trades compression time for size.
type Level zstd.EncoderLevel

// The supported compression levels. Better compresses a pod to 719 bytes in 0.1 ms, with a 9 MB
// encoder. zstd's default level takes 742 bytes, 0.06 ms and 3 MB. Its best level also takes 719
// bytes, but 2 ms and 72 MB.
const (
	Fastest = Level(zstd.SpeedFastest)
	Better  = Level(zstd.SpeedBetterCompression)
)

// Encoder compresses with one Dictionary. It is not safe for concurrent use.
type Encoder struct {
	encoder   *zstd.Encoder
	outputBuf []byte
}

// NewEncoder returns an Encoder that uses d.
func (d *Dictionary) NewEncoder(level Level) (Encoder, error) {
	e, err := zstd.NewWriter(nil,
		zstd.WithEncoderDictRaw(0, d.content),
		zstd.WithEncoderLevel(zstd.EncoderLevel(level)),
		zstd.WithAllLitEntropyCompression(true), // Also entropy-code the bytes that match nothing in the dictionary.
		zstd.WithEncoderConcurrency(1),
		zstd.WithLowerEncoderMem(true),
		zstd.WithWindowSize(windowSize),
		zstd.WithSingleSegment(true),
		zstd.WithEncoderCRC(false))
	return Encoder{encoder: e}, err
}

// Compress returns raw compressed. The result is valid until the next call.
func (e *Encoder) Compress(raw []byte) []byte {
	e.outputBuf = e.encoder.EncodeAll(raw, e.outputBuf[:0])
	return e.outputBuf[len(frameMagic):]
}
