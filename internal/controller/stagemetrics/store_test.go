package stagemetrics

import "testing"

func TestResourceVersionMetricKeepsTheLast15DigitsToFitAFloat64(t *testing.T) {
	for version, want := range map[string]float64{"": -1, "7": 7, "123456789012345678": 456789012345678, "x": -1} {
		got, ok := versionAsFloat(version)
		if !ok {
			got = -1
		}
		if got != want {
			t.Errorf("digits(%q) = %v, want %v", version, got, want)
		}
	}
}
