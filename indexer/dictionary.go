package indexer

import (
	"cmp"
	"fmt"
	"slices"

	"millrace/wire"
)

// maxSamples is the most objects used to train a dictionary, and the most used to test it.
const maxSamples = 256

// ensureDictionary trains a dictionary if there is none and enough objects are idle. It measures
// the baseline on other objects, because the dictionary contains its training data verbatim.
func (p *Packer) ensureDictionary(idle []cellRef, s *Sweep) error {
	if p.dictionary != nil || len(idle) < minSamples {
		return nil
	}
	training, test := splitSamples(idle)
	d, err := wire.NewDictionary(training)
	if err != nil {
		return fmt.Errorf("make a dictionary: %w", err)
	}
	if p.baselineRatio, err = measureRatio(d, test); err != nil {
		return err
	}
	p.dictionary, p.lostBytes, s.Dictionary = d, 0, true
	return nil
}

// splitSamples picks a training set and a test set, each spread evenly over the object sizes.
// Objects of similar size usually come from the same Task.
func splitSamples(idle []cellRef) (training, test []*wire.Object) {
	bySize := make([]*wire.Object, len(idle))
	for i, ref := range idle {
		bySize[i] = ref.cell.plain
	}
	slices.SortStableFunc(bySize, func(a, b *wire.Object) int { return cmp.Compare(len(a.Bytes()), len(b.Bytes())) })
	n := min(len(bySize)/2, maxSamples)
	for i := range n {
		test = append(test, bySize[2*i*len(bySize)/(2*n)])
		training = append(training, bySize[(2*i+1)*len(bySize)/(2*n)])
	}
	return training, test
}

// measureRatio returns the packed size of objects divided by their plain size.
func measureRatio(d *wire.Dictionary, objects []*wire.Object) (float64, error) {
	packer, err := d.Packer()
	if err != nil {
		return 0, err
	}
	var totals sizeTotals
	for _, o := range objects {
		if packed := packer.Pack(o); packed != nil {
			totals.add(o, packed)
		}
	}
	return totals.ratio(), nil
}

// sizeTotals sums the sizes of objects before and after packing.
type sizeTotals struct{ plainBytes, packedBytes float64 }

func (s *sizeTotals) add(o *wire.Object, packed *wire.Packed) {
	s.plainBytes += float64(o.Size())
	s.packedBytes += float64(packed.Size())
}

func (s *sizeTotals) merge(other sizeTotals) {
	s.plainBytes += other.plainBytes
	s.packedBytes += other.packedBytes
}

func (s *sizeTotals) ratio() float64 {
	if s.plainBytes == 0 {
		return 0
	}
	return s.packedBytes / s.plainBytes
}

// dropDictionaryIfStale adds up the bytes lost by compressing worse than the baseline. Once the
// loss exceeds the cost of a dictionary, it drops the dictionary, and a later sweep trains a new
// one. So replacing dictionaries never costs more memory than it saves.
func (p *Packer) dropDictionaryIfStale(s sizeTotals) {
	p.lostBytes = max(0, p.lostBytes+s.packedBytes-ratioTolerance*p.baselineRatio*s.plainBytes)
	if p.lostBytes > float64(dictionaryCostFactor*p.dictionary.Size()) {
		p.dictionary = nil
	}
}
