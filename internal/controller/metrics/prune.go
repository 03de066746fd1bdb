package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"millrace/crds"
	"millrace/internal/controller/prune"
	"millrace/internal/controller/stagemetrics"
)

// Pruner registers the prune_* metrics, and returns the hooks that update them. Call it once.
func (r *Registry) Pruner() prune.Trace {
	deleted := r.NewCounterVec("prune_deleted_runs_total", "Runs deleted by cleanup.", nil, "resource")
	stagemetrics.InitSeriesAtZero(deleted, crds.ResourcePipelineRuns, crds.ResourceTaskRuns)
	invalid := r.Factory.NewGauge(prometheus.GaugeOpts{Name: "prune_invalid_objects", Help: "ConfigMaps and runs with invalid cleanup settings."})
	return prune.Trace{
		Deleted: func(resource string) { deleted.WithLabelValues(resource).Inc() },
		Invalid: func(n int) { invalid.Set(float64(n)) },
		Failed:  r.NewCounter("prune_errors_total", "Rounds of run cleanup in which an API request failed.", nil).Inc,
	}
}
