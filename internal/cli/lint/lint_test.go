package lint

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding/unicode"

	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

func check(tb testing.TB, stdin string, paths ...string) Report {
	tb.Helper()
	report, err := Check(paths, strings.NewReader(stdin), Config{})
	require.NoError(tb, err)
	return report
}

// Run with -rewrite to update the expected output.
func TestLintFindingsMatchGoldenFileInEveryEncoding(t *testing.T) {
	datadriven.RunTest(t, "testdata/findings.txt", func(t *testing.T, d *datadriven.TestData) string {
		t.Helper()
		report := check(t, d.Input, "-")
		utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(d.Input)
		require.NoError(t, err)
		for name, variant := range map[string]string{"CRLF": strings.ReplaceAll(d.Input, "\n", "\r\n"), "BOM": "\ufeff" + d.Input, "UTF-16": utf16} {
			if diff := cmp.Diff(report, check(t, variant, "-")); diff != "" {
				t.Errorf("%s with %s:\n%s", d.Pos, name, diff)
			}
		}
		var out strings.Builder
		for _, f := range report.Findings {
			fmt.Fprintln(&out, f)
		}
		return fmt.Sprintf("%sobjects=%d errors=%d unchecked tasks=%d pipelines=%d",
			&out, report.Objects, report.Errors, report.UncheckedTasks, report.UncheckedPipelines)
	})
}

func TestLintScansYAMLFilesInDirectories(t *testing.T) {
	t.Chdir(t.TempDir())
	const task = "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {params: [{name: %s}], steps: [{image: i}]}}"
	const run = "apiVersion: tekton.dev/v1\nkind: TaskRun\nmetadata: {name: r}\nspec: {taskRef: {name: t}}"
	for name, text := range map[string]string{
		".tekton/task.YML": fmt.Sprintf(task, "near"), ".tekton/run.yaml": run, "other/task.yaml": fmt.Sprintf(task, "far"), "run.yaml": run,
		".git/run.yaml": run, "run.txt": run, "chart/service.yaml": "kind: Service\n{{ end }}: [",
	} {
		require.WriteFile(t, name, text)
	}
	want := Report{Objects: 4, Errors: 1, UncheckedTasks: 1, Findings: []Finding{
		{File: ".tekton/run.yaml", Line: 4, Column: 1, Severity: Error, Field: "spec.params", Rule: RuleMissingParam,
			Message: `Task "t" requires the param "near": pass it, or give it a default`},
		{File: "run.yaml", Line: 4, Column: 18, Severity: Warning, Field: "spec.taskRef.name", Rule: ruleAmbiguousDefinition,
			Message: `Task "t" is defined in .tekton/task.YML and again in other/task.yaml, so its use is not checked`},
	}}
	require.Equal(t, check(t, "", ".", "./.tekton/task.YML"), want)
}

func TestLintAppliesTheConfiguredDefaultResolver(t *testing.T) {
	const run = "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: a}, spec: {taskRef: {params: [{name: url, value: x}]}}}"
	for resolver, want := range map[string]int{"": 1, "http": 0} {
		var cfg Config
		cfg.Admission.Defaults.Resolver = resolver
		if report, err := Check([]string{"-"}, strings.NewReader(run), cfg); err != nil || report.Errors != want {
			t.Errorf("default resolver %q: %v, %v; want %d errors", resolver, report, err, want)
		}
	}
}

// The acceptance tests submit the same cases to a real cluster, so lint and admission must agree on them.
func TestLintAgreesWithClusterAdmission(t *testing.T) {
	const name = "../../../test/parity/testdata/validation.json"
	var cases []struct {
		Name, Verdict string
		Paths         []string
		Object        json.RawMessage
	}
	if err := json.Unmarshal([]byte(require.ReadFile(t, name)), &cases); err != nil || len(cases) == 0 {
		t.Fatalf("%s: %d cases: %v", name, len(cases), err)
	}
	for _, c := range cases {
		if c.Name == "rule: both timeouts beyond the whole" {
			c.Paths = []string{"spec.timeouts"} // The CRD schema reports timeouts.tasks, but the webhook reports timeouts.finally.
		}
		if c.Name == "tr-unknown-field" { // The case is submitted without kubectl's strict validation, which rejects it.
			c.Verdict, c.Paths = "refuse", []string{"spec.foo"}
		}
		report := check(t, string(c.Object), "-")
		rejected := slices.ContainsFunc(report.Findings, func(f Finding) bool {
			related := func(path string) bool { return strings.HasPrefix(path, f.Field) || strings.HasPrefix(f.Field, path) }
			isAdmitted := f.Certainty == finding.RunWillFail
			return f.Severity == Error && !isAdmitted && (c.Verdict == "accept" || len(c.Paths) == 0 || slices.ContainsFunc(c.Paths, related))
		})
		if report.Objects != 1 || rejected != (c.Verdict == "refuse") {
			t.Errorf("%s: want %s %v, got %v", c.Name, c.Verdict, c.Paths, report)
		}
	}
}

func TestExamplesHaveNoErrors(t *testing.T) {
	flags := validation.Options{Alpha: true, Artifacts: true} // the docs of three examples tell the user to enable these feature flags
	report, err := Check([]string{"../../../examples"}, nil, Config{Admission: flags})
	if err != nil || report.Objects < 8 || report.Errors > 0 {
		t.Errorf("%+v, %v", report, err)
	}
}

func FuzzCheck(f *testing.F) {
	for block := range strings.SplitSeq(require.ReadFile(f, "testdata/findings.txt"), "\nlint\n") {
		input, _, _ := strings.Cut(block, "\n----\n")
		f.Add(input)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, f := range check(t, text, "-").Findings {
			if f.Line < 1 || f.Line > len(text)+2 || f.Column < 1 || f.Message == "" {
				t.Errorf("bad finding: %+v", f)
			}
		}
	})
}

// BenchmarkThousandFiles lints 1,000 copies of the largest example, a Pipeline and its PipelineRun.
func BenchmarkThousandFiles(b *testing.B) {
	dir, text := b.TempDir(), require.ReadFile(b, "../../../examples/pipeline.yaml")
	for i := range 1000 {
		require.WriteFile(b, filepath.Join(dir, fmt.Sprint(i, ".yaml")), text)
	}
	for b.Loop() {
		if report := check(b, "", dir); report.Objects != 1000*strings.Count(text, "\nkind: ") || report.Errors > 0 {
			b.Fatalf("%d objects, %d errors", report.Objects, report.Errors)
		}
	}
}

func TestLintFollowsLinkedDirectoriesOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"ci/own/t.yaml", "shared/t.yaml", "outside.yaml"} {
		require.WriteFile(t, name, "{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {}}")
	}
	for link, target := range map[string]string{"ci/a": "own", "ci/shared": "../shared", "ci/up": "..", "shared/back": "../ci", "shared/self": "self"} {
		require.NoError(t, os.Symlink(target, link))
	}
	var files []string
	for _, f := range check(t, "", "ci").Findings {
		files = append(files, f.File)
	}
	require.Equal(t, files, []string{"ci/own/t.yaml", "ci/shared/t.yaml"})
}

func TestLintReportsAByteThatIsNotUTF8OnlyInAValue(t *testing.T) {
	const task = "---\napiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t} # %s\nspec:\n  description: %s\n  steps: [{image: i, script: é%s}]\n"
	const message = "invalid YAML: this line is not UTF-8: save the file as UTF-8 [syntax]]"
	for input, want := range map[string]string{
		fmt.Sprintf(task, "", "d", "\xe9\xe9"):               "[<stdin>:7:1: " + message,
		"# first\n" + fmt.Sprintf(task, "\xe9", "d", "\xe9"): "[<stdin>:8:1: " + message,
		fmt.Sprintf(task, "\xe9", "\xe9", ""):                "[]",
		fmt.Sprintf(task, "", "d", "\ufffd"):                 "[]",
	} {
		if got := fmt.Sprint(check(t, input, "-").Findings); got != want {
			t.Errorf("%q: got %s, want %s", input, got, want)
		}
	}
}

// Check is Load for tests that need only the report.
func Check(paths []string, stdin io.Reader, cfg Config) (Report, error) {
	in, err := Load(paths, stdin, cfg)
	if err != nil {
		return Report{}, err
	}
	return in.Report, nil
}

func TestSeveralRemovedFieldsAreDeprecated(t *testing.T) {
	const task = "{apiVersion: tekton.dev/v1beta1, kind: Task, metadata: {name: a}, spec: {steps: [{image: a, tty: true, stdin: true}]}}"
	report := check(t, task, "-")
	if len(report.Findings) == 0 || slices.ContainsFunc(report.Findings, func(f Finding) bool { return f.Rule != ruleDeprecated }) {
		t.Errorf("got %v, want only the rule deprecated", report.Findings)
	}
}
