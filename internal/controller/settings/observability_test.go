package settings_test

import (
	"testing"

	"millrace/internal/controller/settings"
)

func TestInvalidObservabilitySettingsDoNotDelayStartup(t *testing.T) {
	s := settings.New(settings.Trace{})
	s.Take(settings.ConfigObservability, "1", map[string]string{"metrics-protocol": "prometheus", "metrics.taskrun.level": "step"})
	s.Take(settings.ConfigEvents, "2", map[string]string{"sink": "no-scheme:8080"})
	s.Take(settings.FeatureFlags, "3", nil)
	s.Take(settings.ConfigDefaults, "4", map[string]string{"default-cloud-events-sink": "http://fallback.example"})
	if c := s.Complaints(); !isReady(s) || len(c) != 2 || c[0].Key != "metrics.taskrun.level" || c[1].Key != "sink" {
		t.Errorf("ready: %v, complaints: %+v", isReady(s), c)
	}
	if v := s.Now(); v.Metrics.TaskRunLevel != "task" || v.Events.Sink() != "http://fallback.example" {
		t.Errorf("in effect: %+v, %+v", v.Metrics, v.Events)
	}
	s.Take(settings.ConfigEvents, "2", map[string]string{"sink": "https://sink.example"})
	if got := s.Now().Events.Sink(); got != "https://sink.example" {
		t.Errorf("sink = %q, want the one in config-events", got)
	}
}
