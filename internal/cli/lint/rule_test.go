package lint

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/test/util/require"
)

func TestEachRuleIsDocumentedAndCanBeDisabled(t *testing.T) {
	manual, seen := require.ReadFile(t, "../../../docs/use/lint.md"), map[Rule]bool{}
	for block := range strings.SplitSeq(require.ReadFile(t, "testdata/findings.txt"), "\nlint\n") {
		input, _, _ := strings.Cut(block, "\n----\n")
		all := check(t, input, "-").Findings
		for _, finding := range all {
			if seen[finding.Rule] {
				continue
			}
			seen[finding.Rule] = true
			report, err := Check([]string{"-"}, strings.NewReader(input), Config{Disabled: map[Rule]bool{finding.Rule: true}})
			want := slices.DeleteFunc(slices.Clone(all), func(f Finding) bool { return f.Rule == finding.Rule })
			if diff := cmp.Diff(want, report.Findings); err != nil || diff != "" {
				t.Errorf("without %s: %v\n%s", finding.Rule, err, diff)
			}
		}
	}
	for _, rule := range allRules() {
		if documented := strings.Contains(manual, "| `"+string(rule)+"` |"); !seen[rule] || !documented {
			t.Errorf("%s: has an example: %t, is in docs/use/lint.md: %t", rule, seen[rule], documented)
		}
	}
}

func TestFindingsOfDisabledRulesDoNotCountTowardTheFindingLimit(t *testing.T) {
	input := "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {params: [{name: extra, value: v}], taskSpec: {steps: [{image: i, args: [" +
		strings.Repeat("$(param.x),", 150) + "]}]}}}"
	report, err := Check([]string{"-"}, strings.NewReader(input), Config{Disabled: map[Rule]bool{ruleUnknownVariable: true}})
	if err != nil || len(report.Findings) != 1 || report.Findings[0].Rule != ruleUnknownParam {
		t.Errorf("%v, %v", report.Findings, err)
	}
}

func TestLintWarnsAboutOptionalFeaturesUnlessTheyAreEnabled(t *testing.T) {
	const input = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {
  workspaces: [{name: a, volumeClaimTemplate: {}}, {name: b, volumeClaimTemplate: {}}],
  taskSpec: {sidecars: [{name: s, image: i, restartPolicy: Always}], steps: [{image: i, stderrConfig: {path: /err}}]}}}`
	if report := check(t, input, "-"); len(report.Findings) != 3 || report.Errors != 0 {
		t.Errorf("default settings: got %v, want three warnings", report)
	}
	cfg := Config{NativeSidecars: true, SeveralPVCs: true}
	cfg.Admission.Alpha = true
	if report, err := Check([]string{"-"}, strings.NewReader(input), cfg); err != nil || len(report.Findings) != 0 {
		t.Errorf("with the settings: %v, %v", report.Findings, err)
	}
}

func TestUserTextDoesNotChangeTheRuleOrSeverity(t *testing.T) {
	const task = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: %s}`
	for _, phrase := range []string{
		"find deprecated syntax", "does not exist in v1", "unknown annotation", "unknown label",
		"in a script allows command injection", "x is dropped, and kubectl rejects it", "the run will fail: x",
	} {
		for _, c := range []struct {
			spec     string
			rule     Rule
			severity Severity
		}{
			{spec: `{steps: [{name: "PHRASE", image: i}]}`, rule: ruleAdmission, severity: Error},
			{spec: `{steps: [{image: i, args: ["$(workspaces.w.PHRASE)"]}]}`, rule: ruleAdmission, severity: Warning},
			{spec: `{steps: [{image: i, "PHRASE": x}]}`, rule: RuleUnknownField, severity: Error},
		} {
			input := fmt.Sprintf(task, strings.Replace(c.spec, "PHRASE", phrase, 1))
			if got := check(t, input, "-").Findings; len(got) != 1 || got[0].Rule != c.rule || got[0].Severity != c.severity {
				t.Errorf("%s: got %v, want one %s of the rule %s", input, got, c.severity, c.rule)
			}
		}
	}
}

func TestDisablingDeprecatedKeepsTheErrorOfAStepNamedAfterIt(t *testing.T) {
	const input = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{name: find deprecated syntax, image: i}]}}`
	report, err := Check([]string{"-"}, strings.NewReader(input), Config{Disabled: map[Rule]bool{ruleDeprecated: true}})
	if err != nil || report.Errors != 1 {
		t.Errorf("got %v and %v, want the error about the step's name", report.Findings, err)
	}
}
