package lint

import (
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
