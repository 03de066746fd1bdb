package settings_test

import (
	"strings"
	"testing"

	"millrace/internal/controller/settings"
)

func TestYAMLSettingIsParsedAsLenientlyAsInTekton(t *testing.T) {
	for text, c := range map[string]struct{ selector, warning string }{
		"nodeselector: {a: true}":                     {"true", ""},
		"nodeSelector: {a: 1.10}":                     {"1.1", `line 1: nodeSelector.a: 1.10 is read as "1.1": put it in quotes`},
		"nodeSelector: {a: b, a: c}":                  {"c", `the key "a" replaces the one on line 1`},
		"nodeSelector: {a: b}\n---\nnodeSelector: {}": {"b", "line 2: a second YAML document"},
		"nodeSelector:\n  a: |\n    b\n":              {"b\n", ""},
		"nodeSelector: {a: b}\n\t \n":                 {"b", ""},
		"nodeSelector: {a: b}\ntoleration: []":        {"b", `line 2: toleration: unknown field: did you mean "tolerations"?`},
	} {
		s := settings.New(settings.Trace{})
		s.Take(settings.ConfigDefaults, "1", map[string]string{"default-pod-template": text})
		var warning string
		for _, complaint := range s.Complaints() {
			if warning = complaint.Wants; complaint.NeverGood {
				t.Errorf("%q blocks startup: %s", text, warning)
			}
		}
		if got := s.Now().PodTemplate.NodeSelector["a"]; got != c.selector || !strings.Contains(warning, c.warning) || (warning == "") != (c.warning == "") {
			t.Errorf("%q: got %q with warning %q; want %+v", text, got, warning, c)
		}
	}
}

func TestInvalidYAMLValueKeepsTheLastValidOne(t *testing.T) {
	for text, want := range map[string]string{
		"tolerations: [{key: a}, {tolerationSeconds: 5m}]":                              "tolerations[1].tolerationSeconds: must be a whole number",
		"env: [&a " + strings.Repeat("x", 200_000) + strings.Repeat(", *a", 1000) + "]": "expands to more than 4 MiB",
	} {
		s := settings.New(settings.Trace{})
		s.Take(settings.ConfigDefaults, "1", map[string]string{"default-pod-template": "schedulerName: mine"})
		s.Take(settings.ConfigDefaults, "1", map[string]string{"default-pod-template": text})
		complaints := s.Complaints()
		if len(complaints) != 1 || !strings.Contains(complaints[0].Wants, want) || s.Now().PodTemplate.SchedulerName != "mine" {
			t.Errorf("%.60q: %d complaints, template %+v; want %s", text, len(complaints), s.Now().PodTemplate, want)
		}
	}
}
