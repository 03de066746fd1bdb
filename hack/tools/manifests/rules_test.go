package main

import (
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"sigs.k8s.io/yaml"
)

// These types describe the parts of the `promtool test rules` file format that testdata/rules.yaml uses.
type (
	ruleTests struct {
		RuleFiles          []string `json:"rule_files"`
		EvaluationInterval string   `json:"evaluation_interval"`
		Tests              []ruleTest
	}
	ruleTest struct {
		Name          string
		Interval      string
		InputSeries   []inputSeries   `json:"input_series"`
		AlertRuleTest []alertRuleTest `json:"alert_rule_test"`
		PromQLTest    []any           `json:"promql_expr_test"`
	}
	inputSeries   struct{ Series, Values string }
	alertRuleTest struct {
		EvalTime  string `json:"eval_time"`
		Alertname string
		ExpAlerts []struct {
			ExpLabels      map[string]string `json:"exp_labels"`
			ExpAnnotations map[string]string `json:"exp_annotations"`
		} `json:"exp_alerts"`
	}
)

// rules returns the installed alerts, by name.
func rules(t *testing.T) map[string]rulefmt.Rule {
	t.Helper()
	alerts := allRules(t)
	maps.DeleteFunc(alerts, func(_ string, rule rulefmt.Rule) bool { return rule.Alert == "" })
	return alerts
}

// allRules returns the installed alerts and recording rules, by name.
func allRules(t *testing.T) map[string]rulefmt.Rule {
	t.Helper()
	spec, err := ruleSpec(renderedYAML(t, "monitoring", Release{Image: image, Version: version, Runbooks: runbooks}))
	must(t, err)
	groups, errs := rulefmt.Parse(spec, false, model.UTF8Validation, promQL(), slog.New(slog.DiscardHandler))
	for _, err := range errs {
		t.Fatal(err)
	}
	found := map[string]rulefmt.Rule{}
	for _, group := range groups.Groups {
		for _, rule := range group.Rules {
			name := rule.Alert + rule.Record
			if _, twice := found[name]; twice {
				t.Errorf("the rule %q is defined twice", name)
			}
			found[name] = rule
		}
	}
	return found
}

func tests(t *testing.T) ruleTests {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "rules.yaml"))
	must(t, err)
	var all ruleTests
	must(t, yaml.UnmarshalStrict(text, &all))
	return all
}

// If the rules are rendered with a runbook URL, the promtool tests must expect the same URL.
func TestPromtoolTestsExpectTheConfiguredRunbookURL(t *testing.T) {
	out := t.TempDir()
	files, err := writeRules(out, []byte("kind: PrometheusRule\nspec: {groups: []}\n"), Release{Runbooks: runbooks})
	if err != nil || len(files) != 2 {
		t.Fatal(files, err)
	}
	text, err := os.ReadFile(filepath.Join(out, "rules_test.yaml"))
	must(t, err)
	n := strings.Count(string(text), " runbook_url: ")
	if links := strings.Count(string(text), " runbook_url: "+runbooks+"#millrace"); n == 0 || links != n {
		t.Errorf("%d of %d runbook links use the URL, want all", links, n)
	}
	if _, err := ruleSpec([]byte("kind: Secret\n")); err == nil {
		t.Error("ruleSpec accepted input without a PrometheusRule")
	}
}

// Each alert needs one test in which it fires and one in which it does not, because a wrong expression might never fire, or always fire.
func TestEachAlertHasFiringAndNonFiringTestCases(t *testing.T) {
	fired, silent := map[string]bool{}, map[string]bool{}
	for _, test := range tests(t).Tests {
		for _, check := range test.AlertRuleTest {
			for _, alarm := range check.ExpAlerts {
				checkLabelsExpanded(t, check.Alertname, alarm.ExpAnnotations)
			}
			if len(check.ExpAlerts) > 0 {
				fired[check.Alertname] = true
			} else {
				silent[check.Alertname] = true
			}
		}
	}
	for name := range rules(t) {
		if !fired[name] || !silent[name] {
			t.Errorf("%s: has a firing test: %v, has a silent test: %v; want both", name, fired[name], silent[name])
		}
	}
}

// checkLabelsExpanded fails if an alert's text has a blank where a label value belongs. Prometheus expands an unknown label
// to an empty string, and promtool misses the mistake if the expected text has the same blank.
func checkLabelsExpanded(t *testing.T, name string, texts map[string]string) {
	t.Helper()
	holes := regexp.MustCompile(`  |^ | [.,]|<no value>|''`)
	for k, text := range texts {
		if holes.MatchString(text) {
			t.Errorf("%s: %s has a gap where a label should be: %q", name, k, text)
		}
	}
}

func TestEachAlertHasARunbook(t *testing.T) {
	headings := map[string]string{} // the documented severity, by alert name
	for _, found := range regexp.MustCompile(`(?m)^#### (\w+)$(?:\n\n\*(\w+)\.\* )?`).FindAllStringSubmatch(read(t, "docs", "operate", "monitoring.md"), -1) {
		headings[found[1]] = found[2]
	}
	installed := rules(t)
	source, err := os.ReadFile(filepath.Join(manifestsDir, "components", "monitoring", "rules.yaml"))
	if err != nil || strings.Count(string(source), " runbook_url: docs/operate/monitoring.md#millrace") != len(installed) {
		t.Errorf("an alert's default runbook_url is not the runbook page's path: %v", err)
	}
	for name, rule := range installed {
		if severity := rule.Labels["severity"]; !slices.Contains([]string{"critical", "warning", "info"}, severity) {
			t.Errorf("%s has the severity %q", name, severity)
		}
		for _, k := range []string{"summary", "description"} {
			if text := rule.Annotations[k]; !strings.HasSuffix(text, ".") {
				t.Errorf("%s: its %s does not end with a full stop: %q", name, k, text)
			}
		}
		if want := runbooks + "#" + strings.ToLower(name); rule.Annotations["runbook_url"] != want {
			t.Errorf("%s: its runbook is at %q, want %q", name, rule.Annotations["runbook_url"], want)
		}
		if documented, is := headings[name]; !is || documented != rule.Labels["severity"] {
			t.Errorf("%s has a runbook: %v; its severity is %q, documented as %q", name, is, rule.Labels["severity"], documented)
		}
	}
	for heading := range headings {
		if _, is := installed[heading]; strings.HasPrefix(heading, "Millrace") && !is {
			t.Errorf("docs/operate/monitoring.md has a heading for %s, which is not an alert", heading)
		}
	}
}
