package metrics

import (
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/internal/controller/settings"
)

const (
	tektonMetricPrefix = "tekton_pipelines_controller_"

	// staleSeriesAge is how long an idle series is kept once its metric has reached the series
	// limit.
	staleSeriesAge = time.Hour
)

// runLabels identifies a series of a run metric. Empty labels are not exported.
type runLabels struct {
	namespace, status, reason            string
	task, taskRun, pipeline, pipelineRun string
	overflowLabel                        string
}

func (l runLabels) desc(name, help string) *prometheus.Desc {
	labels := prometheus.Labels{
		"namespace": l.namespace, "status": l.status, "reason": l.reason,
		"task": l.task, "taskrun": l.taskRun, "pipeline": l.pipeline, "pipelinerun": l.pipelineRun,
		"otel_metric_overflow": l.overflowLabel, // Tekton exports through OpenTelemetry, which uses this label
	}
	maps.DeleteFunc(labels, func(_, value string) bool { return value == "" })
	return prometheus.NewDesc(tektonMetricPrefix+name, help, nil, labels)
}

// withConfiguredLabels clears the labels that config-observability turns off.
func (l runLabels) withConfiguredLabels(cfg settings.Metrics) runLabels {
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

// labelsOrOverflow returns l, unless a new series would exceed the limit. It then returns the
// labels of a catch-all overflow series, which keeps only the status.
func labelsOrOverflow[V any](l runLabels, existing map[runLabels]V, limit int) runLabels {
	if _, ok := existing[l]; ok || len(existing) < limit {
		return l
	}
	return runLabels{status: l.status, overflowLabel: "true"}
}

// A dynamicCollector is a Prometheus collector whose label names can change between scrapes.
type dynamicCollector func(chan<- prometheus.Metric)

func (dynamicCollector) Describe(chan<- *prometheus.Desc)      {}
func (d dynamicCollector) Collect(ch chan<- prometheus.Metric) { d(ch) }

// A runHistogram is a histogram whose labels and metric type are set by config-observability. It
// cannot be a prometheus.HistogramVec, which fixes both at registration and has no series limit.
type runHistogram struct {
	name, help      string
	buckets         []float64
	currentSettings func() settings.Metrics
	exportAsGauge   func(settings.Metrics) bool // optional; if true, export the last value as a gauge

	mu              sync.Mutex
	appliedSettings settings.Metrics // the settings under which the series were recorded
	series          map[runLabels]*histogramSeries
}

type histogramSeries struct {
	bucketCounts   []uint64 // cumulative count for each bucket
	count          uint64
	sum, lastValue float64
	updatedAt      time.Time
}

func (r *Registry) registerHistogram(f *runHistogram) *runHistogram {
	r.Prometheus.MustRegister(dynamicCollector(f.collect))
	return f
}

func (f *runHistogram) resetIfSettingsChangedLocked() {
	if cfg := f.currentSettings(); cfg != f.appliedSettings {
		f.appliedSettings, f.series = cfg, map[runLabels]*histogramSeries{}
	}
}

func (f *runHistogram) observe(l runLabels, value float64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.resetIfSettingsChangedLocked()
	l = labelsOrOverflow(l.withConfiguredLabels(f.appliedSettings), f.series, f.appliedSettings.MaxSeries)
	s := f.series[l]
	if s == nil {
		s = &histogramSeries{bucketCounts: make([]uint64, len(f.buckets))}
		f.series[l] = s
	}
	s.count, s.sum, s.lastValue, s.updatedAt = s.count+1, s.sum+value, value, time.Now()
	for i, bound := range f.buckets {
		if value <= bound {
			s.bucketCounts[i]++
		}
	}
}

func (f *runHistogram) collect(ch chan<- prometheus.Metric) {
	for _, m := range f.snapshot() {
		ch <- m
	}
}

func (f *runHistogram) snapshot() []prometheus.Metric {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.resetIfSettingsChangedLocked()
	if len(f.series) > f.appliedSettings.MaxSeries {
		maps.DeleteFunc(f.series, func(_ runLabels, s *histogramSeries) bool { return time.Since(s.updatedAt) > staleSeriesAge })
	}
	all := make([]prometheus.Metric, 0, len(f.series))
	for l, s := range f.series {
		desc := l.desc(f.name, f.help)
		if f.exportAsGauge != nil && f.exportAsGauge(f.appliedSettings) {
			all = append(all, prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, s.lastValue))
			continue
		}
		buckets := make(map[float64]uint64, len(f.buckets))
		for i, bound := range f.buckets {
			buckets[bound] = s.bucketCounts[i]
		}
		all = append(all, prometheus.MustNewConstHistogram(desc, s.count, s.sum, buckets))
	}
	return all
}
