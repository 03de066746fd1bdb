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
// much slower than a pipe. A matcher instead samples four bytes in every stride. Two hash sets rule
// out nearly all positions, and a binary search decides the rest.
type matcher struct {
	patterns []string // sorted, without duplicates
	stride   int      // so small that every occurrence of a pattern contains a whole sample

	samples hashSet // the four bytes at each of the first stride offsets of a pattern
	starts  hashSet // the first minPatternBytes bytes of each pattern
}

const (
	sampleBytes = 4
	maxStride   = base64Window - sampleBytes + 1
	hashBits    = 20 // 100 tokens fill about 1% of the samples; larger sets fall out of the processor's cache
)

// A hashSet has one bit for each hash, so it may contain words that were never added.
type hashSet [1 << hashBits / 64]uint64

func hash(word uint32) uint32 { return word * 0x9e3779b1 >> (32 - hashBits) } // every bit of word affects the high bits

func (s *hashSet) add(word uint32) { s[hash(word)/64] |= 1 << (hash(word) % 64) }

// has returns 1 or 0, so that a caller can use the answer without a branch.
func (s *hashSet) has(word uint32) (found uint64) {
	if s[hash(word)/64]&(1<<(hash(word)%64)) != 0 {
		found = 1
	}
	return found
}

func sampleOf(text []byte) uint32 { return binary.LittleEndian.Uint32(text) }
func startOf(text []byte) uint32 {
	return sampleOf(text)*0x85ebca6b + sampleOf(text[minPatternBytes-sampleBytes:])
}

func newMatcher(patterns []string) *matcher {
	slices.Sort(patterns)
	m := &matcher{patterns: slices.Compact(patterns), stride: maxStride}
	for _, p := range m.patterns {
		m.stride = min(m.stride, len(p)-sampleBytes+1)
	}
	for _, p := range m.patterns {
		head := []byte(p[:min(len(p), base64Window)])
		for offset := range m.stride {
			m.samples.add(sampleOf(head[offset:]))
		}
		m.starts.add(startOf(head))
	}
	return m
}

// matches yields the start and end of the longest pattern at each position where one starts, in order.
func (m *matcher) matches(text []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		for batch := 0; batch+m.stride-1+sampleBytes <= len(text); batch += batchSamples * m.stride {
			for candidates := m.candidates(text[batch+m.stride-1:]); candidates != 0; candidates &= candidates - 1 {
				first := batch + bits.TrailingZeros64(candidates)*m.stride
				for at := first; at < first+m.stride && at+minPatternBytes <= len(text); at++ {
					if m.starts.has(startOf(text[at:])) == 0 {
						continue
					}
					if n := m.longest(text[at:]); n > 0 && !yield(at, at+n) {
						return
					}
				}
			}
		}
	}
}

const (
	batchSamples = 64
	batchMask    = 1023 // at least batchSamples*maxStride
)

// candidates returns a bit for each of the first batchSamples samples, which is set if a pattern may contain the sample.
// Most of the filter's time is spent here, so the loop has no bounds check and does not branch on the set.
//
//go:noinline
func (m *matcher) candidates(text []byte) (found uint64) {
	if len(text) < batchMask+sampleBytes {
		var padded [batchMask + sampleBytes]byte
		copy(padded[:], text)
		text = padded[:]
	}
	batch, stride := (*[batchMask + sampleBytes]byte)(text), m.stride
	for at := (batchSamples - 1) * stride; at >= 0; at -= stride {
		found = 2*found + m.samples.has(sampleOf(batch[at&batchMask:]))
	}
	return found
}

// longest returns the length of the longest pattern that text starts with, or 0.
func (m *matcher) longest(text []byte) int {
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
		if len(rest) >= minPatternBytes && m.starts.has(startOf(rest)) == 0 {
			continue
		}
		i := sort.Search(len(m.patterns), func(i int) bool { return m.patterns[i] > string(rest) })
		if i < len(m.patterns) && len(m.patterns[i]) > len(rest) && m.patterns[i][:len(rest)] == string(rest) {
			return at
		}
	}
	return len(text)
}

// firstIn returns the first pattern that occurs in text, or "".
func (m *matcher) firstIn(text []byte) string {
	for start, end := range m.matches(text) {
		return string(text[start:end])
	}
	return ""
}
