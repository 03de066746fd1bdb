package runs

import (
	"fmt"
	"strings"
	"testing"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

func TestImageVolumesAreAvoidedIfEveryNodeLacksThemOrOneMayCrash(t *testing.T) {
	for runtimes, want := range map[string]bool{
		"": false, "docker://20.10.24+dfsg1": true, "containerd://2.0.5-k3s2 containerd://1.6.20~ds1": true,
		"containerd://2.1.0": false, "containerd://2.4.0 cri-o://1.37.0": true, "containerd://Unknown": false,
		"docker://28.2.2 containerd://2.4.0": false, "docker://28.2.2 kwok-v0.7.0": false,
	} {
		facets, cache := NewNodeFacets(), indexer.New("nodes")
		r := NewRuntimes(cache, facets)
		for i, runtime := range strings.Fields(runtimes) {
			o, err := wire.NewScanner(facets.NodeRuntime).Scan(wire.JSON, fmt.Appendf(nil,
				`{"metadata":{"name":"n%d","uid":"u","resourceVersion":"1"},"status":{"nodeInfo":{"containerRuntimeVersion":%q}}}`, i, runtime))
			require.NoError(t, err)
			cache.Apply(fifo.Entry{Key: o.Own().Key(), Deltas: []fifo.Delta{{Type: fifo.Updated, Object: o.Own(), UID: o.UID()}}})
		}
		if got := r.AvoidImageVolumes(); got != want {
			t.Errorf("nodes with %q: got %t, want %t", runtimes, got, want)
		}
	}
}
