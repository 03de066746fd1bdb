package indexer

import (
	"cmp"
	"fmt"
	"slices"

	"millrace/wire"
)

// maxDictionarySamples limits the size of a dictionary's training set, and of its test set.
const maxDictionarySamples = 256

// ensureDictionary trains a compression dictionary if there is none and enough objects are idle. It
// measures the compression ratio on a separate test set, because the dictionary contains its
// training objects verbatim.
func (p *Packer) ensureDictionary(idle []objectRef, s *Sweep) error {
	if p.dictionary != nil || len(idle) < minDictionarySamples {
		return nil
	}
	training, test := splitSamples(idle)
	d, err := wire.NewDictionary(training)
	if err != nil {
		return fmt.Errorf("build compression dictionary: %w", err)
	}
	if p.trainedCompressionRatio, err = p.measureCompressionRatio(d, test); err != nil {
		return err
	}
	p.dictionary, p.excessCompressedBytes, s.Dictionary = d, 0, true
	return nil
}

// splitSamples picks a training set and a test set, each spread evenly over the object sizes.
// Objects of one Task have similar sizes, so this tends to include objects of every Task.
func splitSamples(idle []objectRef) (training, test []*wire.Object) {
	bySize := make([]*wire.Object, len(idle))
	for i, ref := range idle {
		bySize[i] = ref.stored.uncompressed
	}
	slices.SortStableFunc(bySize, func(a, b *wire.Object) int { return cmp.Compare(len(a.Bytes()), len(b.Bytes())) })
	n := min(len(bySize)/2, maxDictionarySamples)
	for i := range n {
		test = append(test, bySize[2*i*len(bySize)/(2*n)])
		training = append(training, bySize[(2*i+1)*len(bySize)/(2*n)])
	}
	return training, test
}

// measureCompressionRatio returns the compressed size of objects divided by their original size.
func (p *Packer) measureCompressionRatio(d *wire.Dictionary, objects []*wire.Object) (float64, error) {
	packer, err := d.Packer()
	if err != nil {
		return 0, err
	}
	packer.KeepLabels = p.cfg.KeepLabels
	var totals sizeTotals
	for _, o := range objects {
		if packed := packer.Pack(o); packed != nil {
			totals.add(o, packed)
		}
	}
	return totals.compressionRatio(), nil
}

// sizeTotals sums the sizes of objects before and after compression.
type sizeTotals struct{ uncompressedBytes, compressedBytes float64 }

func (s *sizeTotals) add(o *wire.Object, packed *wire.Packed) {
	s.uncompressedBytes += float64(o.Size())
	s.compressedBytes += float64(packed.Size())
}

func (s *sizeTotals) merge(other sizeTotals) {
	s.uncompressedBytes += other.uncompressedBytes
	s.compressedBytes += other.compressedBytes
}

func (s *sizeTotals) compressionRatio() float64 {
	if s.uncompressedBytes == 0 {
		return 0
	}
	return s.compressedBytes / s.uncompressedBytes
}

// dropDictionaryIfStale drops a dictionary that no longer compresses well, so that a later pass
// trains a new one. The old dictionary stays in memory as long as objects use it. A new one therefore
// pays off only after poor compression has wasted more memory than a dictionary takes.
func (p *Packer) dropDictionaryIfStale(s sizeTotals) {
	p.excessCompressedBytes = max(0, p.excessCompressedBytes+s.compressedBytes-compressionRatioTolerance*p.trainedCompressionRatio*s.uncompressedBytes)
	if p.excessCompressedBytes > float64(dictionaryCostFactor*p.dictionary.Size()) {
		p.dictionary = nil
	}
}
