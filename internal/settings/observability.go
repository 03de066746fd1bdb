package settings

import (
	"cmp"
	"errors"
	"math"
	"net/url"
	"strconv"

	"millrace/internal/config/option"
)

// The ConfigMaps for metrics and CloudEvents.
const (
	ConfigObservability = "config-observability"
	ConfigEvents        = "config-events"
)

// Metrics holds the settings of config-observability.
type Metrics struct {
	TaskRunLevel, PipelineRunLevel, RunningLevel string
	TaskRunDuration, PipelineRunDuration         string
	Reason, ThrottleNamespace                    bool
	MaxSeries                                    int
}

// Events holds the settings for CloudEvents.
type Events struct {
	CustomRuns bool

	sink, defaultSink, format string
}

// Sink returns the URL that receives CloudEvents, or "" if they are disabled.
func (e Events) Sink() string { return cmp.Or(e.sink, e.defaultSink) }

// observabilityKeys returns the settings for metrics and CloudEvents. They cannot affect a run's
// result, so an invalid value never delays startup.
func (v *Values) observabilityKeys() []Key {
	m, e := &v.Metrics, &v.Events
	return []Key{
		{FeatureFlags, "send-cloudevents-for-runs", AtOnce, "send CloudEvents for CustomRuns", option.Boolean(&e.CustomRuns, true)},
		{ConfigDefaults, "default-cloud-events-sink", AtOnce, "CloudEvents URL if config-events has no sink", sinkURLOption(&e.defaultSink)},

		{ConfigObservability, "metrics.taskrun.level", AtOnce, "most specific label: namespace, task or taskrun",
			caseInsensitiveChoice(&m.TaskRunLevel, "task", "taskrun", "namespace")},
		{ConfigObservability, "metrics.pipelinerun.level", AtOnce, "most specific label: namespace, pipeline or pipelinerun",
			caseInsensitiveChoice(&m.PipelineRunLevel, "pipeline", "pipelinerun", "namespace")},
		{ConfigObservability, "metrics.running-pipelinerun.level", AtOnce, "most specific label of running PipelineRuns: cluster, namespace, " +
			"pipeline or pipelinerun", caseInsensitiveChoice(&m.RunningLevel, "cluster", "namespace", "pipeline", "pipelinerun")},
		{ConfigObservability, "metrics.taskrun.duration-type", AtOnce, "metric type: histogram or lastvalue",
			caseInsensitiveChoice(&m.TaskRunDuration, "histogram", "lastvalue")},
		{ConfigObservability, "metrics.pipelinerun.duration-type", AtOnce, "metric type: histogram or lastvalue",
			caseInsensitiveChoice(&m.PipelineRunDuration, "histogram", "lastvalue")},
		{ConfigObservability, "metrics.count.enable-reason", AtOnce, "label durations with the reason", lenientBoolOption(&m.Reason)},
		{ConfigObservability, "metrics.taskrun.throttle.enable-namespace", AtOnce,
			"label throttled TaskRuns with the namespace", lenientBoolOption(&m.ThrottleNamespace)},
		{ConfigObservability, "metrics.max-series", AtOnce,
			"maximum label sets per run metric; Millrace only", option.Number(&m.MaxSeries, 2000, 1, math.MaxInt32)},

		{ConfigEvents, "sink", AtOnce, "URL that receives CloudEvents", sinkURLOption(&e.sink)},
		{ConfigEvents, "formats", AtOnce, "CloudEvents format; must be tektonv1", caseInsensitiveChoice(&e.format, "tektonv1")},
	}
}

// initialLastValid records the default as the last valid value of each observability setting, so
// that an invalid value never blocks startup.
func initialLastValid() lastValidValues {
	initial := lastValidValues{}
	for _, k := range new(Values).observabilityKeys() {
		initial[settingID{k.ConfigMap, k.Name}] = ""
	}
	return initial
}

// lenientBoolOption binds a boolean for which any text but "false" is true, as in Tekton's metrics.
func lenientBoolOption(field *bool) option.Value {
	return option.Of(field, false, "boolean", func(text string) (bool, error) { return text != "false", nil }, strconv.FormatBool)
}

func sinkURLOption(field *string) option.Value {
	return option.Of(field, "", "URL", func(text string) (string, error) {
		if u, err := url.Parse(text); err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
			return "", errors.New("want a URL that starts with http:// or https://")
		}
		return text, nil
	}, func(text string) string { return text })
}
