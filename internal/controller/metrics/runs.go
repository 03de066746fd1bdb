package metrics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/settings"
	"millrace/internal/controller/stagemetrics"
	"millrace/internal/formats/runwarning"
	"millrace/wire"
)

const (
	anonymousName       = "anonymous" // the label value for an unnamed Task or Pipeline
	succeededReasonPath = "status.conditions[type=Succeeded].reason"
)

// Runs holds the cache and the settings that the metrics of one kind of run are computed from.
type Runs struct {
	Active   runs.Active // its cache must extract the reason of the Succeeded condition
	Settings func() settings.Metrics
}

// runLabelFields holds the fields of a run that determine its metric labels.
type runLabelFields struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		TaskRef      crds.TaskRef     `json:"taskRef"`
		PipelineRef  crds.PipelineRef `json:"pipelineRef"`
		TaskSpec     *struct{}        `json:"taskSpec"`
		PipelineSpec *struct{}        `json:"pipelineSpec"`
	} `json:"spec"`
}

// readLabelFields reads a run from the cache. It returns the zero value if the run is gone or
// invalid.
func (in Runs) readLabelFields(key types.NamespacedName) (run runLabelFields) {
	if cached, ok := in.Active.Store().Metadata(key); ok {
		run, _ = wire.Decode[runLabelFields](cached.Peek())
	}
	return run
}

func (run *runLabelFields) taskName() string {
	if run.Spec.TaskSpec != nil {
		return cmp.Or(run.Labels[crds.LabelPipelineTask], anonymousName)
	}
	return cmp.Or(run.Spec.TaskRef.Name, run.Labels[crds.LabelTask], anonymousName)
}

func (run *runLabelFields) pipelineName() string {
	if run.Spec.PipelineSpec != nil && run.GenerateName == "" {
		return anonymousName
	}
	return cmp.Or(run.Spec.PipelineRef.Name, run.Labels[crds.LabelPipeline], anonymousName)
}

// unfinishedByReason groups the keys of unfinished runs by the reason of their Succeeded condition.
func (in Runs) unfinishedByReason() map[string][]types.NamespacedName {
	facet, keys := wire.NewFacet(succeededReasonPath), map[string][]types.NamespacedName{}
	for _, run := range in.Active.Unfinished() {
		reason, _ := run.Facet(facet)
		keys[reason] = append(keys[reason], run.Key())
	}
	return keys
}

func statusLabel(status corev1.ConditionStatus, cancelled bool) string {
	switch {
	case status == corev1.ConditionTrue:
		return "success"
	case cancelled:
		return "cancelled"
	default:
		return "failed"
	}
}

// gaugeValues is the value of a gauge for each label set.
type gaugeValues map[runLabels]int

func (c gaugeValues) send(ch chan<- prometheus.Metric, name, help string) {
	for l, n := range c {
		ch <- prometheus.MustNewConstMetric(l.desc(name, help), prometheus.GaugeValue, float64(n))
	}
}

func unlabelledGauge(n int) gaugeValues { return gaugeValues{{}: n} }

// runDurationBuckets returns Tekton's histogram buckets, in seconds, plus buckets for 1 s and 5 s.
func runDurationBuckets() []float64 {
	return []float64{1, 5, 10, 30, 60, 300, 900, 1800, 3600, 5400, 10800, 21600, 43200, 86400}
}

func (r *Registry) countWarnings(controller string) func(runwarning.Reason) {
	warnings := r.NewCounterVec("run_warnings_total", "Warnings on runs about something that had no effect, by reason.",
		prometheus.Labels{"controller": controller}, "reason")
	stagemetrics.InitSeriesAtZero(warnings, runwarning.Reasons()...)
	return func(reason runwarning.Reason) { warnings.WithLabelValues(string(reason)).Inc() }
}

func (r *Registry) noopReconcileCounter(controller string) prometheus.Counter {
	return r.NewCounter("reconcile_noop_total", "Reconciles that found nothing to do.", prometheus.Labels{"controller": controller})
}
