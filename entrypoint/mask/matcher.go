package main

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"
	"sort"
)

// The lengths of a pattern. The maximum bounds the work for each position, and the output that a stream holds back.
const (
	minPatternBytes = 6
	maxPatternBytes = 256
)

// A matcher finds many patterns in a text. An automaton would take a step for each byte, which is
// much slower than a pipe. A matcher instead samples four bytes in every stride. Two hash tables rule
// out nearly all positions, and a binary search decides the rest.
type matcher struct {
	patterns []string // sorted, without duplicates
	stride   int      // so small that every occurrence of a pattern contains a whole sample

	offsets [1 << tableBits]uint8 // by the hash of a sample: bit k is set if a pattern has the sample at offset k
	starts  [1 << tableBits]uint8 // a bit for each hash of minPatternBytes bytes: set if a pattern starts with them
}

const (
	sampleBytes = 4
	maxStride   = 8  // the number of bits in an element of offsets
	tableBits   = 19 // 100 tokens fill about 2% of offsets
)

func newMatcher(patterns []string) *matcher {
	slices.Sort(patterns)
	m := &matcher{patterns: slices.Compact(patterns), stride: maxStride}
	for _, p := range m.patterns {
		m.stride = min(m.stride, len(p)-sampleBytes+1)
	}
	for _, p := range m.patterns {
		head := []byte(p[:min(len(p), maxStride+sampleBytes)])
		for k := range m.stride {
			m.offsets[hashSample(binary.LittleEndian.Uint32(head[k:]))] |= 1 << k
		}
		i, bit := hashStart(head)
		m.starts[i] |= bit
	}
	return m
}

// The multipliers are large and odd, so that every input bit affects the high bits.
func hashSample(sample uint32) uint32 { return sample * 0x9e3779b1 >> (32 - tableBits) }

func hashStart(text []byte) (index uint32, bit uint8) {
	hash := (binary.LittleEndian.Uint32(text)*0x9e3779b1 + binary.LittleEndian.Uint32(text[minPatternBytes-sampleBytes:])) * 0x85ebca6b
	return hash >> (32 - tableBits), 1 << (hash >> (29 - tableBits) & 7)
}

func (m *matcher) mayStart(text []byte) bool {
	i, bit := hashStart(text)
	return m.starts[i]&bit != 0
}

// matches yields the start and end of the longest pattern at each position where one starts, in order.
func (m *matcher) matches(text []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for first := m.stride - 1; first+sampleBytes <= len(text); first += batchSamples * m.stride {
			for candidates := m.candidates(text[first:]); candidates != 0; candidates &= candidates - 1 {
				at := first + bits.TrailingZeros64(candidates)*m.stride
				for offsets := m.offsets[hashSample(binary.LittleEndian.Uint32(text[at:]))]; offsets != 0; {
					k := bits.Len8(offsets) - 1
					offsets &^= 1 << k
					if n := m.longest(text[at-k:]); n > 0 && !yield(at-k, at-k+n) {
						return
					}
				}
			}
		}
	}
}

const batchSamples = 64

// candidates returns a bit for each of the first batchSamples samples, which is set if a pattern may contain the sample.
// The loop does not branch on the table, so the processor can overlap the lookups.
//
//go:noinline
func (m *matcher) candidates(text []byte) (found uint64) {
	offsets, stride := &m.offsets, m.stride
	for at := min((batchSamples-1)*stride, (len(text)-sampleBytes)/stride*stride); at >= 0; at -= stride {
		found = found<<1 + (uint64(offsets[hashSample(binary.LittleEndian.Uint32(text[at:at+sampleBytes]))])+255)>>8
	}
	return found
}

// longest returns the length of the longest pattern that text starts with, or 0.
func (m *matcher) longest(text []byte) int {
	if len(text) < minPatternBytes || !m.mayStart(text) {
		return 0
	}
	for len(text) >= minPatternBytes {
		i := sort.Search(len(m.patterns), func(i int) bool { return m.patterns[i] > string(text) })
		if i == 0 {
			break
		}
		// This is the last pattern that does not sort after text. Any pattern that text starts with is also a prefix of it.
		p, n := m.patterns[i-1], 0
		for n < len(p) && n < len(text) && p[n] == text[n] {
			n++
		}
		if n == len(p) {
			return n
		}
		text = text[:n]
	}
	return 0
}

// unfinished returns the first position at which more text could complete a pattern, or len(text).
func (m *matcher) unfinished(text []byte) int {
	for at := max(0, len(text)-maxPatternBytes+1); at < len(text); at++ {
		rest := text[at:]
		if len(rest) >= minPatternBytes && !m.mayStart(rest) {
			continue
		}
		i := sort.Search(len(m.patterns), func(i int) bool { return m.patterns[i] > string(rest) })
		if i < len(m.patterns) && len(m.patterns[i]) > len(rest) && m.patterns[i][:len(rest)] == string(rest) {
			return at
		}
	}
	return len(text)
}
