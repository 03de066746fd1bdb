package settings_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"millrace/internal/controller/settings"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
)

// FuzzSettings checks that no ConfigMap value puts a setting out of range, and that each reported problem names its key.
func FuzzSettings(f *testing.F) {
	for key, value := range map[string]string{
		"default-timeout-minutes": "999999999999999999", "max-result-size": "4096", "results-from": "sidecar-logs", "keep-pod-on-cancel": "t",
		"default-pod-template": "nodeSelector: {a: b}\nhostNetwork: true", "default-container-resource-requirements": "default: {limits: {cpu: 1}}",
		"default-task-run-workspace-binding": "emptyDir: {}", "default-forbidden-env": "A,B C\n", "default-imagepullbackoff-timeout": "-5m",
		"default-max-matrix-combinations-count": "0", "enable-informer-cache-transforms": "no", "default-service-account": " ",
	} {
		f.Add(key, value)
	}
	f.Add("default-task-run-workspace-binding", " tyDir: {}\n")
	f.Fuzz(func(t *testing.T, key, value string) {
		runs, pipelines, complaints := load(map[string]string{key: value}, map[string]string{key: value})
		for _, c := range complaints {
			want := strings.TrimSpace(value)
			if slices.ContainsFunc(settings.Keys(), func(k settings.Key) bool { return k.ConfigMap == c.ConfigMap && k.Name == key && k.Type() == "YAML" }) {
				want = blankLinesWithTabs.ReplaceAllString(value, "\n") // the indentation and the final newline are part of a YAML value
			}
			if c.Key != key || c.Value != want {
				t.Errorf("setting %s to %q gave the complaint %+v, want one about that key and value", key, value, c)
			}
			if c.Fault == settings.Invalid && c.Wants == "" {
				t.Errorf("%s: %q was rejected without a description of valid values", key, value)
			}
		}
		if problem := outOfRange(runs, pipelines); problem != "" {
			t.Errorf("setting %s to %q gave a value out of range: %s", key, value, problem)
		}
	})
}

var blankLinesWithTabs = regexp.MustCompile(`\n *\t\s*$`)

// outOfRange describes the first setting that is outside its valid range, or returns "".
func outOfRange(runs taskrun.Config, pipelines pipelinerun.Config) string {
	switch {
	case runs.DefaultTimeout == 0 || runs.DefaultTimeout < -1: // -1 means no timeout.
		return "the time-out is " + runs.DefaultTimeout.String()
	case runs.MaxResultSize <= 0 || runs.MaxResultSize >= 1572864:
		return "MaxResultSize is out of range"
	case pipelines.MaxMatrix < 1:
		return "MaxMatrix is below 1"
	case runs.ImagePullBackOffTimeout < 0 || runs.CreateContainerErrorTimeout < 0:
		return "a container timeout is negative"
	}
	for _, name := range runs.ForbiddenEnv {
		if name == "" || strings.ContainsAny(name, ", \n") {
			return "forbids " + name
		}
	}
	return ""
}
