package shard

import (
	"fmt"
	"hash/fnv"
	"io"
	"math"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/sharding"
)

// hashedField is the field that selects an object's shard. Using the namespace keeps a run, its
// children and their pods on one shard.
const hashedField = "object.metadata.namespace"

// Hash returns the FNV-1a hash of a namespace, as the API server computes it (KEP-5866).
func Hash(namespace string) uint64 {
	h := fnv.New64a()
	_, _ = io.WriteString(h, namespace) // hash writes never fail
	return h.Sum64()
}

// A Range is the hash interval [From, To). A zero To means no upper bound, so the zero Range covers
// all hashes and no Range is empty.
type Range struct{ From, To uint64 }

// Everything reports whether r covers all hashes.
func (r Range) Everything() bool { return r == Range{} }

// Holds reports whether r contains hash.
func (r Range) Holds(hash uint64) bool { return hash >= r.From && (r.To == 0 || hash < r.To) }

// Overlaps reports whether r and o have a hash in common.
func (r Range) Overlaps(o Range) bool {
	return (o.To == 0 || r.From < o.To) && (r.To == 0 || o.From < r.To)
}

// Within reports whether r is a subset of o.
func (r Range) Within(o Range) bool {
	return r.From >= o.From && (o.To == 0 || r.To != 0 && r.To <= o.To)
}

// Fraction returns the fraction of the hash space that r covers.
func (r Range) Fraction() float64 {
	if r.Everything() {
		return 1
	}
	return float64(r.To-r.From) / (math.MaxUint64 + 1.0) // wraps to the correct width when To is 0
}

// Selector returns the ListOptions.ShardSelector for r, or "" if r covers all hashes.
func (r Range) Selector() string {
	if r.Everything() {
		return ""
	}
	return sharding.NewSelector(sharding.ShardRangeRequirement{Key: hashedField, Start: formatHash(r.From), End: r.formatEnd()}).String()
}

// String formats r as 0x4000000000000000-0x8000000000000000.
func (r Range) String() string { return formatHash(r.From) + "-" + r.formatEnd() }

func (r Range) formatEnd() string {
	if r.To == 0 {
		return "0x10000000000000000"
	}
	return formatHash(r.To)
}

func formatHash(hash uint64) string { return fmt.Sprintf("0x%016x", hash) }

// ParseRange decodes the output of String.
func ParseRange(text string) (r Range, err error) {
	from, to, _ := strings.Cut(text, "-")
	if r.From, err = parseHash(from); err != nil {
		return Range{}, err
	}
	if to == (Range{}).formatEnd() {
		return r, nil
	}
	if r.To, err = parseHash(to); err != nil {
		return Range{}, err
	}
	if r.To <= r.From {
		return Range{}, fmt.Errorf("hash range %q is empty", text)
	}
	return r, nil
}

func parseHash(text string) (hash uint64, err error) {
	digits, prefixed := strings.CutPrefix(text, "0x")
	if hash, err = strconv.ParseUint(digits, 16, 64); err != nil || !prefixed || len(digits) != 16 || strings.ToLower(digits) != digits {
		return 0, fmt.Errorf("hash %q: want 0x followed by 16 hex digits", text)
	}
	return hash, nil
}
