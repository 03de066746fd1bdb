package metrics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/engine/taskrun"
	"millrace/wire"
)

// TaskRuns registers Tekton's TaskRun metrics and returns the reconciler's hooks.
func (r *Registry) TaskRuns(in Runs) taskrun.Trace {
	duration := func(name, help string) *runHistogram {
		return r.registerHistogram(&runHistogram{name: name, help: help, buckets: runDurationBuckets(), currentSettings: in.Settings,
			exportAsGauge: func(cfg settings.Metrics) bool { return cfg.TaskRunDuration == "lastvalue" }})
	}
	standalone := duration("taskrun_duration_seconds", "How long TaskRuns took in seconds, from start to completion.")
	children := duration("pipelinerun_taskrun_duration_seconds", "How long the TaskRuns of PipelineRuns took in seconds, from start to completion.")
	completed := r.NewCounterVec(tektonMetricPrefix+"taskrun_total", "TaskRuns that have completed.", nil, "status")
	stagemetrics.InitSeriesAtZero(completed, "success", "failed", "cancelled")
	noop := r.noopReconcileCounter("taskrun")
	fellBack := r.Factory.NewCounter(prometheus.CounterOpts{
		Name: "taskrun_entrypoint_fallbacks_total",
		Help: "Pods that could not mount Millrace's entrypoint as an image volume, and were recreated with an init container.",
	})
	failed := r.NewCounterVec("taskrun_failed_attempts_total",
		"Failed attempts of TaskRuns, including those that were retried, by reason, such as PodDeleted or PodEvicted.", nil, "reason")
	stagemetrics.InitSeriesAtZero(failed, crds.TaskRunReasonPodDeleted, crds.TaskRunReasonPodEvicted)
	r.registerQuotaWaits(crds.ResourceTaskRuns, in)
	r.Prometheus.MustRegister(dynamicCollector(in.collectRunningTaskRuns))
	return taskrun.Trace{
		Done: func(d taskrun.Done) {
			run, seconds := in.readLabelFields(d.Key), standalone
			l := runLabels{
				namespace: d.Key.Namespace, task: cmp.Or(d.Task, run.taskName()), taskRun: d.Key.Name,
				status: statusLabel(d.Status, d.Reason == string(crds.TaskRunReasonCancelled)), reason: d.Reason,
			}
			if d.PipelineRun != "" {
				seconds, l.pipeline, l.pipelineRun = children, run.Labels[crds.LabelPipeline], d.PipelineRun
				if l.pipeline == "" || l.pipeline == l.pipelineRun { // for an embedded Pipeline, the label holds the run's name
					l.pipeline = anonymousName
				}
			}
			seconds.observe(l, d.Duration.Seconds())
			completed.WithLabelValues(l.status).Inc()
		},
		AttemptFailed: func(_ types.NamespacedName, reason crds.TaskRunReason) { failed.WithLabelValues(string(reason)).Inc() },
		Warned:        r.countWarnings("taskrun"),
		Noop:          func(types.NamespacedName) { noop.Inc() },
		FellBack:      func(types.NamespacedName, string) { fellBack.Inc() },
	}
}

func (in Runs) collectRunningTaskRuns(ch chan<- prometheus.Metric) {
	cfg, keys := in.Settings(), in.unfinishedByReason()
	throttled := func(reason crds.TaskRunReason) gaugeValues {
		if !cfg.ThrottleNamespace {
			return unlabelledGauge(len(keys[string(reason)]))
		}
		c := gaugeValues{}
		for _, key := range keys[string(reason)] {
			c[labelsOrOverflow(runLabels{namespace: key.Namespace}, c, cfg.MaxSeries)]++
		}
		return c
	}
	unlabelledGauge(in.Active.Count()).send(ch, "running_taskruns", "TaskRuns that have not completed.")
	unlabelledGauge(len(keys[string(crds.TaskRunReasonResolvingTaskRef)])).
		send(ch, "running_taskruns_waiting_on_task_resolution_count", "TaskRuns waiting for a resolver.")
	throttled(crds.TaskRunReasonExceededResourceQuota).send(ch, "running_taskruns_throttled_by_quota", "TaskRuns whose pod exceeds a ResourceQuota.")
	throttled(crds.TaskRunReasonExceededNodeResources).send(ch, "running_taskruns_throttled_by_node", "TaskRuns whose pod fits on no node.")
}

// PodLatency returns a handler that records how long a TaskRun's pod took to be scheduled.
// The caller passes it one event for each pod.
func (r *Registry) PodLatency(taskRuns Runs) func(indexer.Change) {
	latency := r.registerHistogram(&runHistogram{
		name: "taskruns_pod_latency_milliseconds", help: "Time from pod creation to scheduling.",
		buckets: []float64{5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10000}, currentSettings: taskRuns.Settings,
	})
	return func(c indexer.Change) {
		owner, owned := c.New.Controller()
		pod, err := wire.Decode[corev1.Pod](c.New)
		if err != nil || !owned {
			return
		}
		for _, condition := range pod.Status.Conditions {
			if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionTrue {
				run := taskRuns.readLabelFields(types.NamespacedName{Namespace: pod.Namespace, Name: owner.Name})
				waited := max(0, condition.LastTransitionTime.Sub(pod.CreationTimestamp.Time))
				latency.observe(runLabels{namespace: pod.Namespace, task: run.taskName(), taskRun: owner.Name}, float64(waited.Milliseconds()))
			}
		}
	}
}
