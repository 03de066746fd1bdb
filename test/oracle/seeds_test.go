//go:build !race

package oracle

// The number of seeds for each kind of random script.
const (
	isolatedFaultSeeds   = 300
	continuousFaultSeeds = 100
	replaySeeds          = 2
	// With this many seeds, every kind of server response must occur at least once.
	requireFullCoverage = true
)
