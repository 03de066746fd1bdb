package inspect

import (
	"encoding/json"
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestInspectorListsSingleObjectInformersLast(t *testing.T) {
	i := New("v1", func() bool { return true })
	for _, name := range []string{"configmaps/a", "taskruns", "configmaps/b", "pods"} {
		i.Resource(name)
	}
	var names []string
	resources, _ := i.resourcesAndControllers()
	for _, r := range resources {
		names = append(names, r.name)
	}
	require.Equal(t, names, []string{"taskruns", "pods", "configmaps/a", "configmaps/b"})
}

// The snapshot's "share" field is the fraction of namespaces that a replica owns. It is omitted without sharding, and is 0 for an idle shard.
func TestSnapshotReportsTheFractionOfNamespacesThatTheReplicaOwns(t *testing.T) {
	share := 0.25
	i := New("v1", func() bool { return false })
	shows := func(want string) {
		t.Helper()
		text, err := json.Marshal(i.Snapshot())
		if err != nil || strings.Contains(string(text), `"share"`) != (want != "") || !strings.Contains(string(text), want) {
			t.Errorf("%s, %v, want %s", text, err, want)
		}
	}
	shows("")
	i.Shared(func() float64 { return share })
	shows(`"share":0.25,`)
	share = 0
	shows(`"share":0,`)
}
