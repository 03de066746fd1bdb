//go:build !race

package oracle

// The number of seeds for each kind of random script.
const (
	isolatedFaultSeeds   = 300
	continuousFaultSeeds = 100
	replaySeeds          = 2
	// requireFullCoverage makes the tests fail unless every kind of server response occurs at least once. The seed counts above are large enough for that.
	requireFullCoverage = true
)
