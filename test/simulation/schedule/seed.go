package schedule

import (
	"math/rand/v2"
	"time"
)

// A Seed determines every random choice of a simulation.
type Seed uint64

// Draw returns a pseudo-random number that depends only on the seed and the given strings.
func (s Seed) Draw(words ...string) uint64 {
	// This is FNV-1a with 0xff as a separator. The splitmix64 finalizer is needed because the high bits of FNV hardly
	// depend on the last bytes.
	const prime = 1099511628211
	h := uint64(14695981039346656037) ^ mixed(uint64(s))
	for _, word := range words {
		for i := range len(word) {
			h = (h ^ uint64(word[i])) * prime
		}
		h = (h ^ 0xff) * prime
	}
	return mixed(h)
}

func mixed(h uint64) uint64 {
	h += 0x9e3779b97f4a7c15
	h = (h ^ h>>30) * 0xbf58476d1ce4e5b9
	h = (h ^ h>>27) * 0x94d049bb133111eb
	return h ^ h>>31
}

// Happens returns true with probability p.
func (s Seed) Happens(p float64, words ...string) bool {
	return float64(s.Draw(words...)>>11)/(1<<53) < p
}

// Below returns a pseudo-random number in [0, n).
func (s Seed) Below(n int, words ...string) int {
	return int(s.Draw(words...) % uint64(n))
}

// Between returns a pseudo-random duration in [low, high).
func (s Seed) Between(low, high time.Duration, words ...string) time.Duration {
	return low + time.Duration(s.Draw(words...)%uint64(high-low))
}

// Source returns a random source that depends only on the seed and the given strings.
func (s Seed) Source(words ...string) rand.Source {
	return rand.NewPCG(s.Draw(words...), uint64(s))
}
