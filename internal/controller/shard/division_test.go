package shard

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/sharding"
)

func TestNamespaceHashEqualsAPIMachineryShardingHash(t *testing.T) {
	for _, name := range []string{"", "default", "team-1", "tekton-pipelines"} {
		if got, want := formatHash(Hash(name)), "0x"+sharding.HashField(name); got != want {
			t.Errorf("%q: %s, want %s", name, got, want)
		}
	}
}

func TestHashRangeIsFormattedAsAPIServerShardSelector(t *testing.T) {
	for r, want := range map[Range]string{
		{}:              "",
		{To: 1 << 62}:   "shardRange(object.metadata.namespace, '0x0000000000000000', '0x4000000000000000')",
		{From: 3 << 62}: "shardRange(object.metadata.namespace, '0xc000000000000000', '0x10000000000000000')",
	} {
		if got := r.Selector(); got != want {
			t.Errorf("%v: %s, want %s", r, got, want)
		}
		if again, err := ParseRange(r.String()); err != nil || again != r {
			t.Errorf("%v is read as %v: %v", r, again, err)
		}
	}
	for _, wrong := range []string{"", "0x0", "0x4000000000000000-0x4000000000000000", "0x4000000000000000-0x10000000000000001"} {
		if r, err := ParseRange(wrong); err == nil {
			t.Errorf("%q is read as %v", wrong, r)
		}
	}
}

// Names such as bench-001 and bench-002 have nearby hashes. Equal hash ranges would leave most shards empty, so ranges are sized by load.
func TestNamespacesDifferingOnlyInNumericSuffixFallInSameHashRange(t *testing.T) {
	filled := map[uint64]bool{}
	for i := range 200 {
		filled[Hash(fmt.Sprintf("bench-%03d", i))>>60] = true
	}
	if len(filled) != 1 {
		t.Errorf("200 namespaces are in %d of 16 equal ranges: was 1", len(filled))
	}
}

// A fixture holds namespaces with random loads, the running shards, and the hash range assigned to each shard.
type fixture struct {
	*rand.Rand

	weights Weights
	d       Division
	shards  []int
}

func newFixture(seed uint64) *fixture {
	w := &fixture{Rand: rand.New(rand.NewPCG(seed, 0)), weights: Weights{}}
	name := []string{"ns-%03d", "team-%d", "%x-of-somebody"}[w.IntN(3)]
	for i := range w.IntN(400) {
		w.weights[Hash(fmt.Sprintf(name, i))] = w.Int64N(100_000)
	}
	return w
}

// cells returns the load in each bucket of the namespace hash space, as the shards would report it.
func (w *fixture) cells() []Cell {
	var reported []Cell
	for _, s := range w.d.shards() {
		r, _ := w.d.Of(s)
		mine := Weights{}
		for hash, bytes := range w.weights {
			if r.Holds(hash) {
				mine[hash] = bytes
			}
		}
		reported = append(reported, mine.Summarize()...)
	}
	if len(w.d.Shares) == 0 {
		reported = w.weights.Summarize()
	}
	return coverHashSpace(reported)
}

// change randomly adds or removes a shard.
func (w *fixture) change() {
	if len(w.shards) > 1 && w.IntN(2) == 0 {
		at := w.IntN(len(w.shards))
		w.shards = slices.Delete(w.shards, at, at+1)
		return
	}
	for s := range 16 {
		if !slices.Contains(w.shards, s) {
			w.shards = append(w.shards, s)
			return
		}
	}
}

func forEachRebalance(t *testing.T, check func(w *fixture, was Division, buckets []Cell) error) {
	t.Helper()
	for seed := range uint64(100) {
		w := newFixture(seed)
		for step := range 12 {
			w.change()
			was, buckets := w.d, w.cells()
			w.d = Divide(w.d, w.shards, buckets)
			if err := check(w, was, buckets); err != nil {
				t.Fatalf("seed %d, step %d: %v", seed, step, err)
			}
		}
	}
}

// Guarantee 3: every namespace has exactly one shard.
func TestEveryNamespaceIsAssignedToOneShard(t *testing.T) {
	forEachRebalance(t, func(w *fixture, _ Division, _ []Cell) error {
		for hash := range w.weights {
			var holders []int
			for _, s := range w.d.shards() {
				if r, ok := w.d.Of(s); ok && r.Holds(hash) {
					holders = append(holders, s)
				}
			}
			if len(holders) != 1 || !slices.Contains(w.shards, holders[0]) {
				return fmt.Errorf("%x is held by %v of %v", hash, holders, w.shards)
			}
		}
		if again, err := ParseDivision(w.d.String()); err != nil || again.String() != w.d.String() {
			return fmt.Errorf("%v is read as %v: %w", w.d, again, err)
		}
		return nil
	})
}

// Guarantee 4: a shard's load exceeds the average by at most the load of the largest bucket. A bucket is a range of namespace hashes that is never split.
func TestShardLoadExceedsAverageByAtMostOneHashBucket(t *testing.T) {
	forEachRebalance(t, func(w *fixture, _ Division, buckets []Cell) error {
		if len(w.d.Shares) != len(w.shards) {
			return fmt.Errorf("%d shares for %d shards", len(w.d.Shares), len(w.shards))
		}
		largest, total := 0.0, 0.0
		for i := range buckets {
			largest, total = max(largest, bucketWeight(buckets, i)), total+bucketWeight(buckets, i)
		}
		for i, got := range w.d.shardWeights(buckets) {
			if most := total/float64(len(w.shards)) + largest; got > most*1.000001 {
				return fmt.Errorf("share %d of %d weighs %.0f, of %.0f in all; the largest cell %.0f", i, len(w.shards), got, total, largest)
			}
		}
		return nil
	})
}

// A user can edit the annotation that assigns hash ranges to shards. If it named a nonexistent shard, nothing would reconcile that shard's namespaces.
func TestInvalidShardAssignmentsAreRejected(t *testing.T) {
	share := func(shard int, from string) string { return fmt.Sprintf(`{"shard":%d,"from":%q}`, shard, from) }
	begin, half := "0x0000000000000000", "0x8000000000000000"
	for what, shares := range map[string]string{
		"no number":       share(0, "half"),
		"begins late":     share(0, half),
		"out of order":    share(0, begin) + "," + share(1, half) + "," + share(2, half),
		"twice":           share(0, begin) + "," + share(0, half),
		"negative shard":  share(-1, begin),
		"shard too large": share(0, begin) + "," + share(Most, half),
	} {
		if d, err := ParseDivision(`{"version":1,"shares":[` + shares + `]}`); err == nil {
			t.Errorf("%s: read as %v", what, d)
		}
	}
	last := `{"version":1,"shares":[` + share(0, begin) + "," + share(Most-1, half) + `]}`
	if d, err := ParseDivision(last); err != nil || len(d.Shares) != 2 {
		t.Errorf("%s is read as %v: %v", last, d, err)
	}
}

// Adding or removing a shard may reassign at most about half of the total load, in addition to the load of the removed shard.
func TestAddingOrRemovingShardMovesAtMostHalfTheLoad(t *testing.T) {
	forEachRebalance(t, func(w *fixture, was Division, buckets []Cell) error {
		if len(was.Shares) == 0 {
			return nil
		}
		total, orphaned, largest := 0.0, 0.0, 0.0
		for i, c := range buckets {
			total, largest = total+bucketWeight(buckets, i), max(largest, bucketWeight(buckets, i))
			if !slices.Contains(w.shards, shardForHash(was, c.From)) {
				orphaned += bucketWeight(buckets, i)
			}
		}
		if m := movedWeight(was, w.d, buckets); m > total/2+orphaned+largest*float64(len(w.shards)) {
			return fmt.Errorf("%.0f of %.0f have moved, %.0f of them had to", m, total, orphaned)
		}
		return nil
	})
}

func TestShardAssignmentIsStableForUnchangedInput(t *testing.T) {
	forEachRebalance(t, func(w *fixture, _ Division, buckets []Cell) error {
		if m := movedWeight(w.d, Divide(w.d, w.shards, buckets), buckets); m != 0 {
			return fmt.Errorf("%.0f have moved", m)
		}
		return nil
	})
}

func TestOverloadedShardIsRebalanced(t *testing.T) {
	even := Division{Version: 1, Shares: []Share{{Shard: 0}, {Shard: 1, From: 1 << 63}}}
	for _, test := range []struct {
		what  string
		bytes [2]int64 // the total size of each shard's four namespaces
		want  bool
	}{
		{"alike", [2]int64{500 << 20, 500 << 20}, false},
		{"a fifth more", [2]int64{600 << 20, 500 << 20}, false},
		{"twice as much", [2]int64{600 << 20, 300 << 20}, true},
		{"twice as much of little", [2]int64{60 << 20, 30 << 20}, false},
	} {
		w := Weights{}
		for i := range uint64(8) {
			w[i<<61] = test.bytes[i/4] / 4
		}
		buckets := coverHashSpace(w.Summarize())
		if got := rebalanceRelievesOverload(even, Divide(even, []int{0, 1}, buckets), buckets); got != test.want {
			t.Errorf("%s: %v, want %v", test.what, got, test.want)
		}
	}
	one := coverHashSpace([]Cell{{1, 1 << 30}, {1 << 63, 1}}) // Rebalancing cannot split a single heavy namespace.
	if rebalanceRelievesOverload(even, Divide(even, []int{0, 1}, one), one) {
		t.Error("a single heavy namespace triggered a rebalance")
	}
}

func TestLoadPerHashBucketSurvivesFormattingAndParsing(t *testing.T) {
	for seed := range uint64(100) {
		buckets := newFixture(seed).weights.Summarize()
		if len(buckets) > maxBuckets+hashSegments+maxBuckets {
			t.Errorf("seed %d: %d cells", seed, len(buckets))
		}
		again, err := parseBuckets(formatBuckets(buckets))
		if err != nil || !slices.Equal(again, buckets) {
			t.Errorf("seed %d: %v: %v", seed, again, err)
		}
	}
}
