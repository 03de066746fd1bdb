package layers

import "testing"

func TestLargerCacheKeepsMoreLayersInOneManifest(t *testing.T) {
	for size, want := range map[int64]int{0: 16, 600 << 20: 53, maxCacheBytes: 128} {
		if got := maxCacheLayers(size); got != want || got > maxManifestLayers {
			t.Errorf("a cache of %d bytes may have %d layers, want %d", size, got, want)
		}
	}
}
