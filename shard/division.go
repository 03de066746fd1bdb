package shard

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
)

// A Division assigns one hash range to each shard. The ranges cover all hashes, except in the zero
// value, which assigns nothing.
type Division struct {
	Version int     `json:"version"`
	Shares  []Share `json:"shares"` // sorted by From, starting at zero
}

// A Share assigns the hashes from From up to the next Share to one shard.
type Share struct {
	Shard int    `json:"shard"`
	From  uint64 `json:"-"`
	Begin string `json:"from"` // From in hexadecimal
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

// shards returns the assigned shards in range order.
func (d Division) shards() []int {
	all := make([]int, len(d.Shares))
	for i, s := range d.Shares {
		all[i] = s.Shard
	}
	return all
}

func (d Division) shareWeights(cells []Cell) []float64 {
	weights := make([]float64, len(d.Shares))
	share := 0
	for i, c := range cells {
		for share+1 < len(d.Shares) && d.Shares[share+1].From <= c.From {
			share++
		}
		weights[share] += cellWeight(cells, i)
	}
	return weights
}

// String encodes the division for its Lease annotation.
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
		return Division{}, fmt.Errorf("read the division: %w", err)
	}
	seen := map[int]bool{}
	for i := range d.Shares {
		s := &d.Shares[i]
		if s.From, err = parseHash(s.Begin); err != nil {
			return Division{}, fmt.Errorf("read the division: %w", err)
		}
		if s.Shard < 0 || s.Shard >= Most {
			return Division{}, fmt.Errorf("read the division: share %d of %s is of a shard that cannot be", i, text)
		}
		if seen[s.Shard] || (i == 0) != (s.From == 0) || i > 0 && s.From <= d.Shares[i-1].From {
			return Division{}, fmt.Errorf("read the division: share %d of %s is out of order, or twice there", i, text)
		}
		seen[s.Shard] = true
	}
	return d, nil
}

// cellWeight returns a cell's bytes plus a fraction for its width, so empty cells split evenly.
func cellWeight(cells []Cell, i int) float64 {
	to := uint64(0)
	if i+1 < len(cells) {
		to = cells[i+1].From
	}
	return float64(cells[i].Bytes) + Range{cells[i].From, to}.Fraction()
}

// Divide deterministically assigns each shard one range, at most one cell heavier than the mean.
// Existing shards keep their order, and a new shard goes where the least weight has to move. The
// cells must cover all hashes, with at least one cell per shard.
func Divide(old Division, shards []int, cells []Cell) Division {
	if len(shards) == 0 {
		return old
	}
	order := slices.DeleteFunc(old.shards(), func(s int) bool { return !slices.Contains(shards, s) })
	for _, s := range shards {
		if !slices.Contains(order, s) {
			order = insertShard(old, order, s, cells)
		}
	}
	d := partition(order, cells)
	d.Version = old.Version + 1
	return d
}

// insertShard adds a shard to order at the position that moves the least weight.
func insertShard(old Division, order []int, shard int, cells []Cell) []int {
	var best []int
	leastMoved := math.Inf(1)
	for pos := range len(order) + 1 {
		candidate := slices.Insert(slices.Clone(order), pos, shard)
		if m := movedWeight(old, partition(candidate, cells), cells); m <= leastMoved {
			best, leastMoved = candidate, m
		}
	}
	return best
}

// partition splits the cells into ranges of equal weight, one for each shard in order.
func partition(order []int, cells []Cell) (d Division) {
	total := 0.0
	for i := range cells {
		total += cellWeight(cells, i)
	}
	cell, weightBefore := 0, 0.0 // the next cell, and the total weight before it
	for n, shard := range order {
		// Start at the cell nearest the target, but leave one cell for each remaining shard.
		target, last := total*float64(n)/float64(len(order)), len(cells)-(len(order)-n)
		for n > 0 && cell < last && weightBefore+cellWeight(cells, cell)/2 <= target {
			weightBefore += cellWeight(cells, cell)
			cell++
		}
		d.Shares = append(d.Shares, Share{Shard: shard, From: cells[cell].From})
		weightBefore += cellWeight(cells, cell)
		cell++
	}
	return d
}

// movedWeight returns the total weight of the cells that a and b assign to different shards.
func movedWeight(a, b Division, cells []Cell) (sum float64) {
	for i, c := range cells {
		if shardForHash(a, c.From) != shardForHash(b, c.From) {
			sum += cellWeight(cells, i)
		}
	}
	return sum
}

// shardForHash returns -1 if the hash is unassigned.
func shardForHash(d Division, hash uint64) int {
	for _, s := range slices.Backward(d.Shares) {
		if s.From <= hash {
			return s.Shard
		}
	}
	return -1
}

// Rebalancing empties the caches, so a shard must exceed the mean by both of these margins.
const (
	imbalanceRatio = 1.25
	imbalanceBytes = 32 << 20 // uncompressed; about a tenth of that in memory
)

// worthRebalancing reports whether d is imbalanced and candidate lightens its heaviest shard by
// 10%.
func worthRebalancing(d, candidate Division, cells []Cell) bool {
	weights := d.shareWeights(cells)
	mean := 0.0
	for _, w := range weights {
		mean += w / float64(len(weights))
	}
	heaviest := slices.Max(weights)
	return heaviest > mean*imbalanceRatio && heaviest > mean+imbalanceBytes && slices.Max(candidate.shareWeights(cells)) < heaviest*0.9
}
