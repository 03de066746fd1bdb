package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reflector"
)

// A Chain holds the metrics hooks of one informer pipeline. Call Watch once its stages exist.
type Chain struct {
	FIFO   fifo.Trace
	Source reflector.Trace
	// Foreign counts an object that belongs to another shard.
	Foreign func()
	// Watch registers collectors that read the stages at each scrape.
	Watch func(*reflector.Reflector, *fifo.FIFO, *indexer.Indexer)
}

// Chain registers the informer metrics of a resource, such as "pods".
func (r *Registry) Chain(resource string) Chain {
	source, watchSource := r.reflectorMetrics(resource)
	queue, watchStore := r.storeMetrics(resource)
	foreign := r.newCounter("informer_foreign_objects_total",
		"Objects dropped because their namespace belongs to another shard.", prometheus.Labels{"resource": resource})
	return Chain{queue, source, foreign.Inc, func(s *reflector.Reflector, f *fifo.FIFO, x *indexer.Indexer) {
		watchSource(s)
		watchStore(x, f)
	}}
}
