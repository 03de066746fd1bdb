//go:build race

package oracle

// Scripts run about ten times slower under the race detector, and a few seeds are enough to find races.
const (
	isolatedFaultSeeds   = 60
	continuousFaultSeeds = 20
	replaySeeds          = 1
	requireFullCoverage  = false
)
