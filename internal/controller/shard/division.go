package shard

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
)

// A Division assigns one range of namespace hashes to each shard. The ranges cover all hashes,
// except in the zero value, which assigns nothing.
type Division struct {
	Version int     `json:"version"`
	Shares  []Share `json:"shares"` // sorted by From, starting at zero
}

// A Share is one shard's range of namespace hashes. It extends from From to the next Share's From.
type Share struct {
	Shard int    `json:"shard"`
	From  uint64 `json:"-"`
	Begin string `json:"from"` // the From field in hexadecimal, for JSON
}

// Of returns the range assigned to a shard, if it has one.
func (d Division) Of(shard int) (Range, bool) {
	i := slices.IndexFunc(d.Shares, func(s Share) bool { return s.Shard == shard })
	if i < 0 {
		return Range{}, false
	}
	r := Range{From: d.Shares[i].From}
	if i+1 < len(d.Shares) {
		r.To = d.Shares[i+1].From
	}
	return r, true
}

// shards returns the numbers of the assigned shards, ordered by their hash ranges.
func (d Division) shards() []int {
	all := make([]int, len(d.Shares))
	for i, s := range d.Shares {
		all[i] = s.Shard
	}
	return all
}

func (d Division) shardWeights(buckets []Cell) []float64 {
	weights := make([]float64, len(d.Shares))
	share := 0
	for i, c := range buckets {
		for share+1 < len(d.Shares) && d.Shares[share+1].From <= c.From {
			share++
		}
		weights[share] += bucketWeight(buckets, i)
	}
	return weights
}

// String encodes the shard assignments as JSON, for a Lease annotation.
func (d Division) String() string {
	for i, s := range d.Shares {
		d.Shares[i].Begin = formatHash(s.From)
	}
	text, err := json.Marshal(d)
	if err != nil {
		panic(err) // integers and strings always marshal
	}
	return string(text)
}

// ParseDivision decodes the output of String. It rejects invalid shard numbers and ranges.
func ParseDivision(text string) (d Division, err error) {
	if text == "" {
		return Division{}, nil
	}
	if err := json.Unmarshal([]byte(text), &d); err != nil {
		return Division{}, fmt.Errorf("parse shard assignments: %w", err)
	}
	seen := map[int]bool{}
	for i := range d.Shares {
		s := &d.Shares[i]
		if s.From, err = parseHash(s.Begin); err != nil {
			return Division{}, fmt.Errorf("parse shard assignments: %w", err)
		}
		if s.Shard < 0 || s.Shard >= Most {
			return Division{}, fmt.Errorf("parse shard assignments: entry %d of %s has an invalid shard number", i, text)
		}
		if seen[s.Shard] || (i == 0) != (s.From == 0) || i > 0 && s.From <= d.Shares[i-1].From {
			return Division{}, fmt.Errorf("parse shard assignments: entry %d of %s is out of order or a duplicate", i, text)
		}
		seen[s.Shard] = true
	}
	return d, nil
}

// bucketWeight returns the bytes in hash bucket i, plus its fraction of the hash space. The
// fraction makes empty buckets spread evenly over the shards.
func bucketWeight(buckets []Cell, i int) float64 {
	to := uint64(0)
	if i+1 < len(buckets) {
		to = buckets[i+1].From
	}
	return float64(buckets[i].Bytes) + Range{buckets[i].From, to}.Fraction()
}

// Divide deterministically assigns each shard one hash range. No range exceeds the mean weight by
// more than one hash bucket (Cell). Existing shards keep their order, and a new shard goes where
// the least weight has to move. The buckets must cover all hashes, with at least one per shard.
func Divide(old Division, shards []int, buckets []Cell) Division {
	if len(shards) == 0 {
		return old
	}
	order := slices.DeleteFunc(old.shards(), func(s int) bool { return !slices.Contains(shards, s) })
	for _, s := range shards {
		if !slices.Contains(order, s) {
			order = insertShard(old, order, s, buckets)
		}
	}
	d := splitEvenly(order, buckets)
	d.Version = old.Version + 1
	return d
}

// insertShard inserts a new shard into the order, at the position that reassigns the fewest bytes.
func insertShard(old Division, shardOrder []int, shard int, buckets []Cell) []int {
	var best []int
	leastMoved := math.Inf(1)
	for pos := range len(shardOrder) + 1 {
		candidate := slices.Insert(slices.Clone(shardOrder), pos, shard)
		if m := movedWeight(old, splitEvenly(candidate, buckets), buckets); m <= leastMoved {
			best, leastMoved = candidate, m
		}
	}
	return best
}

// splitEvenly splits the hash buckets into ranges of equal weight, one for each shard in order.
func splitEvenly(shardOrder []int, buckets []Cell) (d Division) {
	total := 0.0
	for i := range buckets {
		total += bucketWeight(buckets, i)
	}
	bucket, weightBefore := 0, 0.0 // index of the next hash bucket, and the total weight of the buckets before it
	for n, shard := range shardOrder {
		// Start this shard at the bucket nearest its target weight. Leave a bucket for each later
		// shard.
		target, last := total*float64(n)/float64(len(shardOrder)), len(buckets)-(len(shardOrder)-n)
		for n > 0 && bucket < last && weightBefore+bucketWeight(buckets, bucket)/2 <= target {
			weightBefore += bucketWeight(buckets, bucket)
			bucket++
		}
		d.Shares = append(d.Shares, Share{Shard: shard, From: buckets[bucket].From})
		weightBefore += bucketWeight(buckets, bucket)
		bucket++
	}
	return d
}

// movedWeight returns the total weight of the hash buckets that a and b assign to different shards.
func movedWeight(a, b Division, buckets []Cell) (sum float64) {
	for i, c := range buckets {
		if shardForHash(a, c.From) != shardForHash(b, c.From) {
			sum += bucketWeight(buckets, i)
		}
	}
	return sum
}

// shardForHash returns the shard that a namespace hash is assigned to, or -1 if there is none.
func shardForHash(d Division, hash uint64) int {
	for _, s := range slices.Backward(d.Shares) {
		if s.From <= hash {
			return s.Shard
		}
	}
	return -1
}

// A shard is overloaded if its weight exceeds the mean by both of these margins. They are wide
// because rebalancing empties the caches.
const (
	imbalanceRatio = 1.25
	imbalanceBytes = 32 << 20 // uncompressed bytes; the compressed cache uses about a tenth of this
)

// rebalanceRelievesOverload reports whether current has an overloaded shard, and candidate reduces
// the heaviest shard's weight by more than 10%.
func rebalanceRelievesOverload(current, candidate Division, buckets []Cell) bool {
	weights := current.shardWeights(buckets)
	mean := 0.0
	for _, w := range weights {
		mean += w / float64(len(weights))
	}
	heaviest := slices.Max(weights)
	return heaviest > mean*imbalanceRatio && heaviest > mean+imbalanceBytes && slices.Max(candidate.shardWeights(buckets)) < heaviest*0.9
}
