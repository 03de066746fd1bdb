package metrics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/engine/pipelinerun"
)

// PipelineRuns registers Tekton's PipelineRun metrics and returns the reconciler's hooks.
func (r *Registry) PipelineRuns(in Runs) pipelinerun.Trace {
	seconds := r.registerHistogram(&runHistogram{
		name: "pipelinerun_duration_seconds", help: "How long PipelineRuns took in seconds, from start to completion.",
		buckets: runDurationBuckets(), currentSettings: in.Settings,
		exportAsGauge: func(cfg settings.Metrics) bool { return cfg.PipelineRunDuration == "lastvalue" },
	})
	completed := r.NewCounterVec(tektonMetricPrefix+"pipelinerun_total", "PipelineRuns that have completed.", nil, "status")
	stagemetrics.InitSeriesAtZero(completed, "success", "failed", "cancelled")
	noop := r.noopReconcileCounter("pipelinerun")
	r.registerQuotaWaits(crds.ResourcePipelineRuns, in)
	r.Prometheus.MustRegister(dynamicCollector(in.collectRunningPipelineRuns))
	return pipelinerun.Trace{
		Done: func(d pipelinerun.Done) {
			run := in.readLabelFields(d.Key)
			l := runLabels{
				namespace: d.Key.Namespace, pipeline: cmp.Or(d.Pipeline, run.pipelineName()), pipelineRun: d.Key.Name,
				status: statusLabel(d.Status, d.Reason == string(crds.PipelineRunReasonCancelled)), reason: d.Reason,
			}
			seconds.observe(l, d.Duration.Seconds())
			completed.WithLabelValues(l.status).Inc()
		},
		Warned: r.countWarnings("pipelinerun"),
		Noop:   func(types.NamespacedName) { noop.Inc() },
	}
}

func (in Runs) collectRunningPipelineRuns(ch chan<- prometheus.Metric) {
	running := gaugeValues{}
	if cfg := in.Settings(); cfg.RunningLevel != "cluster" {
		for _, cached := range in.Active.Unfinished() {
			l := runLabels{namespace: cached.Key().Namespace}
			if cfg.RunningLevel != "namespace" {
				run := in.readLabelFields(cached.Key())
				l.pipeline = run.pipelineName()
			}
			if cfg.RunningLevel == "pipelinerun" {
				l.pipelineRun = cached.Key().Name
			}
			running[labelsOrOverflow(l, running, cfg.MaxSeries)]++
		}
	}
	running[runLabels{}] = in.Active.Count() // as in Tekton, always export the unlabelled total too
	running.send(ch, "running_pipelineruns", "PipelineRuns that have not completed.")

	keys := in.unfinishedByReason()
	unlabelledGauge(len(keys[string(crds.PipelineRunReasonResolvingPipelineRef)])).
		send(ch, "running_pipelineruns_waiting_on_pipeline_resolution", "PipelineRuns waiting for a resolver to fetch their Pipeline.")
	unlabelledGauge(len(keys[string(crds.PipelineRunReasonResolvingTaskRef)])).
		send(ch, "running_pipelineruns_waiting_on_task_resolution", "PipelineRuns waiting for a resolver to fetch a Task.")
}
