package settings

import (
	"cmp"
	"errors"
	"math"
	"net/url"
	"strconv"

	"millrace/internal/controller/config/option"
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
		{FeatureFlags, "send-cloudevents-for-runs", AtOnce,
			"Sends CloudEvents for [CustomRuns](../use/concepts.md#custom-task), in addition to those for TaskRuns and PipelineRuns.",
			option.Boolean(&e.CustomRuns, true)},
		{ConfigDefaults, "default-cloud-events-sink", AtOnce,
			"Sets the URL that receives CloudEvents, if `config-events` has no `sink`.",
			sinkURLOption(&e.defaultSink)},

		{ConfigObservability, "metrics.taskrun.level", AtOnce,
			"Selects whether TaskRun metrics are broken down by `namespace`, `task` or `taskrun`.",
			caseInsensitiveChoice(&m.TaskRunLevel, "task", "taskrun", "namespace")},
		{ConfigObservability, "metrics.pipelinerun.level", AtOnce,
			"Selects whether PipelineRun metrics are broken down by `namespace`, `pipeline` or `pipelinerun`.",
			caseInsensitiveChoice(&m.PipelineRunLevel, "pipeline", "pipelinerun", "namespace")},
		{ConfigObservability, "metrics.running-pipelinerun.level", AtOnce,
			"Selects whether running PipelineRuns are counted per `cluster`, `namespace`, `pipeline` or `pipelinerun`.",
			caseInsensitiveChoice(&m.RunningLevel, "cluster", "namespace", "pipeline", "pipelinerun")},
		{ConfigObservability, "metrics.taskrun.duration-type", AtOnce,
			"Selects the metric type for TaskRun durations: `histogram` or `lastvalue`.",
			caseInsensitiveChoice(&m.TaskRunDuration, "histogram", "lastvalue")},
		{ConfigObservability, "metrics.pipelinerun.duration-type", AtOnce,
			"Selects the metric type for PipelineRun durations: `histogram` or `lastvalue`.",
			caseInsensitiveChoice(&m.PipelineRunDuration, "histogram", "lastvalue")},
		{ConfigObservability, "metrics.count.enable-reason", AtOnce,
			"Adds the label `reason`, which shows why a run ended, to the metrics of run durations.",
			lenientBoolOption(&m.Reason)},
		{ConfigObservability, "metrics.taskrun.throttle.enable-namespace", AtOnce,
			"Adds the label `namespace` to the metrics of TaskRuns that wait for a node or a quota.",
			lenientBoolOption(&m.ThrottleNamespace)},
		{ConfigObservability, "metrics.max-series", AtOnce,
			"Limits the number of label combinations of each run metric. Tekton does not have this key.",
			option.Number(&m.MaxSeries, 2000, 1, math.MaxInt32)},

		{ConfigEvents, "sink", AtOnce,
			"Sets the URL that receives [CloudEvents](monitoring.md#cloudevents).",
			sinkURLOption(&e.sink)},
		{ConfigEvents, "formats", AtOnce,
			"Selects the format of CloudEvents. The only format is `tektonv1`.",
			caseInsensitiveChoice(&e.format, "tektonv1")},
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
