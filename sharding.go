package main

import (
	"cmp"

	"millrace/fifo"
	"millrace/internal/controller/shard"
	"millrace/reflector"
)

// limitToOwnNamespaces returns the configuration and the sink of a reflector that caches only the namespaces of this replica.
// Without --watch-namespace and --shards, it selects all namespaces, and the sink is deltas.
//
// With sharding, the reflector asks the API server only for the shard's namespaces. Older servers ignore
// that selector, so the sink also filters the objects. It calls onForeign for each object that it drops.
func (a *app) limitToOwnNamespaces(s stages, deltas *fifo.FIFO, onForeign func()) (reflector.Config, reflector.Sink) {
	cfg := s.Reflector
	if s.ClusterScoped {
		return cfg, deltas
	}
	cfg.Namespace = cmp.Or(cfg.Namespace, a.Config.WatchNamespace)
	cfg.ShardSelector = a.Shard().Selector()
	cfg.ShardFiltered = true
	return cfg, shard.Over(deltas, a.Shard(), onForeign)
}
