package stagemetrics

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
	// Watch registers collectors that read the stages at each scrape. An informer that watches several namespaces has
	// stages for each, whose values are added up.
	Watch func(...Stages)
}

// Stages are the stages of an informer pipeline that have metrics.
type Stages struct {
	Reflector *reflector.Reflector
	FIFO      *fifo.FIFO
	Indexer   *indexer.Indexer
}

// Chain registers the informer metrics of a resource, such as "pods".
func (r *Registry) Chain(resource string) Chain {
	source, watchSource := r.reflectorMetrics(resource)
	queue, watchStore := r.storeMetrics(resource)
	foreign := r.NewCounter("informer_foreign_objects_total",
		"Objects dropped because their namespace belongs to another shard.", prometheus.Labels{"resource": resource})
	return Chain{queue, source, foreign.Inc, func(parts ...Stages) {
		watchSource(parts)
		watchStore(parts)
	}}
}
