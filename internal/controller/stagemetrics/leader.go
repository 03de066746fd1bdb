package stagemetrics

import "github.com/prometheus/client_golang/prometheus"

// Leader returns a function that records whether this replica is the active leader.
func (r *Registry) Leader(lease string) func(leading bool) {
	status := r.Factory.NewGauge(prometheus.GaugeOpts{
		Name:        "leader_election_master_status",
		Help:        "1 if this replica is the leader and has started its workers, otherwise 0.",
		ConstLabels: prometheus.Labels{"name": lease},
	})
	return func(leading bool) {
		if leading {
			status.Set(1)
		} else {
			status.Set(0)
		}
	}
}
