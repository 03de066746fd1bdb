package metrics

import (
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/internal/settings"
)

const (
	tektonPrefix = "tekton_pipelines_controller_"

	// staleAfter is how long a series of a full family may go without an update.
	staleAfter = time.Hour
)

// runLabels identifies a series of a run metric. Empty labels are not exported.
type runLabels struct {
	namespace, status, reason            string
	task, taskRun, pipeline, pipelineRun string
	overflow                             string
}

func (l runLabels) desc(name, help string) *prometheus.Desc {
	labels := prometheus.Labels{
		"namespace": l.namespace, "status": l.status, "reason": l.reason,
		"task": l.task, "taskrun": l.taskRun, "pipeline": l.pipeline, "pipelinerun": l.pipelineRun,
		"otel_metric_overflow": l.overflow, // OpenTelemetry's marker, since Tekton exports through it
	}
	maps.DeleteFunc(labels, func(_, value string) bool { return value == "" })
	return prometheus.NewDesc(tektonPrefix+name, help, nil, labels)
}

// atLevels removes the labels that the configured levels exclude.
func (l runLabels) atLevels(cfg settings.Metrics) runLabels {
	switch cfg.TaskRunLevel {
	case "namespace":
		l.task, l.taskRun = "", ""
	case "task":
		l.taskRun = ""
	}
	switch cfg.PipelineRunLevel {
	case "namespace":
		l.pipeline, l.pipelineRun = "", ""
	case "pipeline":
		l.pipelineRun = ""
	}
	if !cfg.Reason {
		l.reason = ""
	}
	return l
}

// capLabels returns l, or the overflow series if l is new and the limit has been reached.
func capLabels[V any](l runLabels, existing map[runLabels]V, limit int) runLabels {
	if _, ok := existing[l]; ok || len(existing) < limit {
		return l
	}
	return runLabels{status: l.status, overflow: "true"}
}

// A dynamicCollector can change its label names between scrapes.
type dynamicCollector func(chan<- prometheus.Metric)

func (dynamicCollector) Describe(chan<- *prometheus.Desc)      {}
func (d dynamicCollector) Collect(ch chan<- prometheus.Metric) { d(ch) }

// A family is a histogram whose labels and type follow config-observability.
// prometheus.HistogramVec fixes both at registration and has no limit on series.
type family struct {
	name, help string
	buckets    []float64
	settings   func() settings.Metrics
	lastValue  func(settings.Metrics) bool // export a gauge instead; optional

	mu     sync.Mutex
	cfg    settings.Metrics // the settings under which the series were recorded
	series map[runLabels]*series
}

type series struct {
	buckets   []uint64 // cumulative
	count     uint64
	sum, last float64
	updated   time.Time
}

func (r *Registry) registerFamily(f *family) *family {
	r.registry.MustRegister(dynamicCollector(f.collect))
	return f
}

// configureLocked discards all series if the settings have changed.
func (f *family) configureLocked() {
	if cfg := f.settings(); cfg != f.cfg {
		f.cfg, f.series = cfg, map[runLabels]*series{}
	}
}

func (f *family) observe(l runLabels, value float64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.configureLocked()
	l = capLabels(l.atLevels(f.cfg), f.series, f.cfg.MaxSeries)
	s := f.series[l]
	if s == nil {
		s = &series{buckets: make([]uint64, len(f.buckets))}
		f.series[l] = s
	}
	s.count, s.sum, s.last, s.updated = s.count+1, s.sum+value, value, time.Now()
	for i, bound := range f.buckets {
		if value <= bound {
			s.buckets[i]++
		}
	}
}

func (f *family) collect(ch chan<- prometheus.Metric) {
	for _, m := range f.snapshot() {
		ch <- m
	}
}

func (f *family) snapshot() []prometheus.Metric {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.configureLocked()
	if len(f.series) > f.cfg.MaxSeries {
		maps.DeleteFunc(f.series, func(_ runLabels, s *series) bool { return time.Since(s.updated) > staleAfter })
	}
	all := make([]prometheus.Metric, 0, len(f.series))
	for l, s := range f.series {
		desc := l.desc(f.name, f.help)
		if f.lastValue != nil && f.lastValue(f.cfg) {
			all = append(all, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, s.last))
			continue
		}
		buckets := make(map[float64]uint64, len(f.buckets))
		for i, bound := range f.buckets {
			buckets[bound] = s.buckets[i]
		}
		all = append(all, prometheus.MustNewConstHistogram(desc, s.count, s.sum, buckets))
	}
	return all
}
