package runs

import (
	"testing"

	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

func TestWaitChangedMatchesOnlyUploadsAndQueues(t *testing.T) {
	const (
		plain     = `"labels":{"kueue.x-k8s.io/queue-name":"q"}`
		uploading = `"labels":{"kueue.x-k8s.io/queue-name":"q","millrace.dev/uploading":"true"}`
		queued    = `"labels":{"pipelinesascode.tekton.dev/state":"queued"},"annotations":{"pipelinesascode.tekton.dev/execution-order":"ci/run"}`
	)
	run := func(metadata string) *wire.Object {
		o, err := wire.NewScanner().Scan(wire.JSON, []byte(`{"metadata":{"name":"run","uid":"u","resourceVersion":"1",`+metadata+`}}`))
		require.NoError(t, err)
		return o.Own()
	}
	for update, want := range map[[2]string]bool{{uploading, plain}: true, {plain, queued}: true, {uploading, uploading}: false, {queued, queued}: false} {
		if got := WaitChanged(indexer.Change{Old: run(update[0]), New: run(update[1])}); got != want {
			t.Errorf("%s: got %t, want %t", update, got, want)
		}
	}
}
