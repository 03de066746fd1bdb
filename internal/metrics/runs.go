package metrics

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/runs"
	"millrace/internal/settings"
	"millrace/wire"
)

const (
	anonymous     = "anonymous" // a Task or Pipeline without a name
	labelPipeline = "tekton.dev/pipeline"
	reasonPath    = "status.conditions[type=Succeeded].reason"
)

// Runs is the input of the metrics for one kind of run.
type Runs struct {
	Active   runs.Active // the cache must have the facet of the condition's reason
	Settings func() settings.Metrics
}

// runNames is the part of a run that determines its labels.
type runNames struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		TaskRef      crds.TaskRef     `json:"taskRef"`
		PipelineRef  crds.PipelineRef `json:"pipelineRef"`
		TaskSpec     *struct{}        `json:"taskSpec"`
		PipelineSpec *struct{}        `json:"pipelineSpec"`
	} `json:"spec"`
}

// cachedNames returns the zero value for a run that was deleted or cannot be decoded.
func (in Runs) cachedNames(key types.NamespacedName) (run runNames) {
	if cached, ok := in.Active.Store().Glance(key); ok {
		run, _ = wire.Decode[runNames](cached.Peek())
	}
	return run
}

func (run *runNames) task() string {
	if run.Spec.TaskSpec != nil {
		return cmp.Or(run.Labels["tekton.dev/pipelineTask"], anonymous)
	}
	return cmp.Or(run.Spec.TaskRef.Name, run.Labels[crds.LabelTask], anonymous)
}

func (run *runNames) pipeline() string {
	if run.Spec.PipelineSpec != nil && run.GenerateName == "" {
		return anonymous
	}
	return cmp.Or(run.Spec.PipelineRef.Name, run.Labels[labelPipeline], anonymous)
}

// byReason groups the keys of unfinished runs by their condition's reason.
func (in Runs) byReason() map[string][]types.NamespacedName {
	facet, keys := wire.NewFacet(reasonPath), map[string][]types.NamespacedName{}
	for _, run := range in.Active.Unfinished() {
		reason, _ := run.Facet(facet)
		keys[reason] = append(keys[reason], run.Key())
	}
	return keys
}

func runStatus(status corev1.ConditionStatus, cancelled bool) string {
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

func unlabelled(n int) gaugeValues { return gaugeValues{{}: n} }

// runBuckets returns Tekton's buckets in seconds, plus 1 and 5.
func runBuckets() []float64 {
	return []float64{1, 5, 10, 30, 60, 300, 900, 1800, 3600, 5400, 10800, 21600, 43200, 86400}
}

func (r *Registry) noopCounter(controller string) prometheus.Counter {
	return r.counter("reconcile_noop_total", "Reconciles that found nothing to do.", prometheus.Labels{"controller": controller})
}
