package shard

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Weights maps a namespace hash to the uncompressed size of the namespace's objects, in bytes.
// Compressed sizes are not used, because they differ up to tenfold between equally loaded replicas.
type Weights map[uint64]int64

// A Cell is a hash bucket, the smallest unit that is assigned to a shard. It covers the namespace
// hashes from From to the next Cell's From, and Bytes is the size of their objects.
type Cell struct {
	From  uint64
	Bytes int64
}

const (
	// hashSegments is the number of equal parts into which the hash space is cut. Each part starts
	// a new hash bucket, so there are at least as many buckets as shards.
	hashSegments = Most
	// maxBuckets is the target number of hash buckets per shard. 128 buckets need a 4 KB
	// annotation, and let rebalancing place a boundary within 0.4% of a shard's weight.
	maxBuckets = 128
)

// Summarize groups the namespaces into hash buckets of similar size. It never splits a namespace.
func (w Weights) Summarize() (buckets []Cell) {
	var total int64
	for _, bytes := range w {
		total += bytes
	}
	targetBytes := total / maxBuckets
	for _, hash := range slices.Sorted(maps.Keys(w)) {
		last := len(buckets) - 1
		if last >= 0 && buckets[last].Bytes+w[hash]/2 <= targetBytes && hashSegmentIndex(buckets[last].From) == hashSegmentIndex(hash) {
			buckets[last].Bytes += w[hash]
			continue
		}
		buckets = append(buckets, Cell{hash, w[hash]})
	}
	return buckets
}

func hashSegmentIndex(hash uint64) uint64 { return hash / (math.MaxUint64/hashSegments + 1) }

// coverHashSpace returns the published buckets plus one at the start of each hash segment.
func coverHashSpace(published []Cell) []Cell {
	bytes := Weights{}
	for segment := range uint64(hashSegments) {
		bytes[segment*(math.MaxUint64/hashSegments+1)] = 0
	}
	for _, c := range published {
		bytes[c.From] += c.Bytes
	}
	buckets := make([]Cell, 0, len(bytes))
	for _, from := range slices.Sorted(maps.Keys(bytes)) {
		buckets = append(buckets, Cell{from, bytes[from]})
	}
	return buckets
}

// formatBuckets encodes hash buckets for an annotation: "0x4000000000000000=1234 …".
func formatBuckets(buckets []Cell) string {
	text := make([]string, len(buckets))
	for i, c := range buckets {
		text[i] = formatHash(c.From) + "=" + strconv.FormatInt(c.Bytes, 10)
	}
	return strings.Join(text, " ")
}

func parseBuckets(text string) (buckets []Cell, err error) {
	for entry := range strings.FieldsSeq(text) {
		from, bytes, _ := strings.Cut(entry, "=")
		var c Cell
		if c.From, err = parseHash(from); err != nil {
			return nil, err
		}
		if c.Bytes, err = strconv.ParseInt(bytes, 10, 64); err != nil || c.Bytes < 0 {
			return nil, fmt.Errorf("invalid shard weight %q: want a number of bytes", entry)
		}
		buckets = append(buckets, c)
	}
	return buckets, nil
}
