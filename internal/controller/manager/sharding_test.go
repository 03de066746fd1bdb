package manager

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/shard"
	"millrace/wire"
)

// Shards are balanced by each namespace's load (shard.Weights). The load must be the same after a restart, when the cache is not compressed yet.
func TestCompressingCachedObjectsDoesNotChangeTheLoadUsedToBalanceShards(t *testing.T) {
	store := indexer.New("taskruns")
	for i := range 100 {
		o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":"run-%[1]d","uid":"u%[1]d","resourceVersion":"%[1]d"}}`, i+1))
		must(t, err)
		store.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	}
	was, is := shard.Weights{}, shard.Weights{}
	addNamespaceWeights(was, store)
	packer := indexer.NewPacker(store, indexer.PackConfig{After: time.Minute})
	for range 3 {
		must(t, packer.Sweep(t.Context()))
	}
	addNamespaceWeights(is, store)
	if n := store.Stats().Packed.Objects; n != 100 || len(was) != 1 || !maps.Equal(was, is) {
		t.Errorf("weights are %v uncompressed, but with %d objects compressed %v", was, n, is)
	}
}
