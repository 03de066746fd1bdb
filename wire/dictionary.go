package wire

import (
	"fmt"

	"millrace/wire/internal/compress"
)

// DictionarySize is the most sample data that a Dictionary keeps: 224 KiB.
const DictionarySize = compress.MaxDictionarySize

// Dictionary is a compression dictionary for one resource. It stays in memory as long
// as any Packed object uses it. It is safe for concurrent use.
type Dictionary struct {
	codec   compress.Dictionary
	scanner Scanner // interns the strings of decompressed objects
}

// NewDictionary builds a Dictionary from a few hundred objects of one resource. It
// prefers samples that are typical but unlike each other. Content that appears in no
// sample compresses poorly.
func NewDictionary(samples []*Object) (*Dictionary, error) {
	raw := make([][]byte, len(samples))
	for i, o := range samples {
		raw[i] = o.raw
	}
	d := &Dictionary{}
	if err := d.codec.Train(raw, MaxFrame); err != nil {
		return nil, fmt.Errorf("create decoder for compressed objects: %w", err)
	}
	return d, nil
}

// Size returns the dictionary's memory in bytes, excluding its decoder.
func (d *Dictionary) Size() int { return d.codec.Size() }

func (d *Dictionary) decompress(f Format, blob string) (o *Object, err error) {
	err = d.codec.Decompress(blob, func(raw []byte) error {
		o, err = d.scanner.Scan(f, raw)
		return err
	})
	return o, err
}
