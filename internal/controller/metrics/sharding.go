package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"millrace/internal/controller/shard"
)

// Sharding registers the sharding_* metrics, and returns the hooks that update them. Call it once.
func (r *Registry) Sharding() shard.Trace {
	gauge := func(name, help string) prometheus.Gauge {
		return r.Factory.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	members := gauge("sharding_members", "Replicas that hold a shard Lease, as observed by this replica.")
	version := gauge("sharding_division_version", "Times the namespaces were rebalanced between shards.")
	ratio := gauge("sharding_share_ratio", "This replica's fraction of all namespace hashes. The sum over all replicas is 1, except during rebalancing.")
	assignments := r.Factory.NewCounter(prometheus.CounterOpts{
		Name: "sharding_shares_total",
		Help: "Times this replica started work on a range of namespaces.",
	})
	return shard.Trace{
		Looked: func(n, v int) { members.Set(float64(n)); version.Set(float64(v)) },
		Began:  func(assigned shard.Range) { assignments.Inc(); ratio.Set(assigned.Fraction()) },
		Ended:  func(shard.Range) { ratio.Set(0) },
	}
}
