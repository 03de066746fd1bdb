// Package race sizes tests for the race detector, which slows them about tenfold.
package race

// Pick returns reduced under the race detector, and full otherwise.
func Pick(full, reduced int) int {
	if Enabled {
		return reduced
	}
	return full
}
