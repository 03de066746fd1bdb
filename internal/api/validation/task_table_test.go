package validation

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata")

// Each case in a testdata file has a description, an object and the expected validation output:
//
//	# Step names must be unique.
//	spec: {steps: [{name: a, image: i}, {name: a, image: i}]}
//	----
//	refused spec.steps[1].name: …
//
// Update cases separate the old and new objects with "=>". A top-level options key sets the Options for that case.
func TestTaskValidationMatchesGoldenFiles(t *testing.T) {
	for file, validate := range map[string]func(t *testing.T, text string) (finding.List, finding.List){
		"task.txt":          validator(Task, func(o Options) func(*crds.Task) { return o.Defaults.Task }),
		"variables.txt":     validator(Task, func(o Options) func(*crds.Task) { return o.Defaults.Task }),
		"stepaction.txt":    validator(StepAction, func(o Options) func(*crds.StepAction) { return o.Defaults.StepAction }),
		"taskrun.txt":       validator(TaskRun, func(o Options) func(*crds.TaskRun) { return o.Defaults.TaskRun }),
		"taskrunupdate.txt": updateValidator(TaskRunUpdate),
	} {
		t.Run(file, func(t *testing.T) { runTable(t, filepath.Join("testdata", file), validate) })
	}
}

func runTable(t *testing.T, file string, validate func(t *testing.T, text string) (finding.List, finding.List)) {
	t.Helper()
	table, err := os.ReadFile(file)
	must(t, err)
	var actual strings.Builder
	for block := range strings.SplitSeq(strings.TrimRight(string(table), "\n"), "\n\n") {
		text, _, _ := strings.Cut(block, "\n----\n")
		if actual.Len() > 0 {
			actual.WriteString("\n")
		}
		actual.WriteString(text + "\n----\n" + printed(validate(t, text)))
	}
	if *update {
		must(t, os.WriteFile(file, []byte(actual.String()), 0o600))
	}
	if actual.String() != string(table) {
		t.Errorf("%s differs from the output; -update would write:\n%s", file, actual.String())
	}
}

func printed(errs, warnings finding.List) string {
	var out strings.Builder
	for _, err := range errs {
		out.WriteString("refused " + err.String() + "\n")
	}
	for _, warning := range warnings {
		out.WriteString("warned " + warning.String() + "\n")
	}
	if out.Len() == 0 {
		return "accepted\n"
	}
	return out.String()
}

func optionsIn(t *testing.T, text string) Options {
	t.Helper()
	var rules struct {
		Options struct {
			Alpha, ParamEnum, CEL, Strict bool
			ForbiddenEnv, Resolvers       []string
		}
	}
	parse(t, text, &rules)
	o := Options{Alpha: rules.Options.Alpha, ParamEnum: rules.Options.ParamEnum, CEL: rules.Options.CEL,
		Strict: rules.Options.Strict, ForbiddenEnv: rules.Options.ForbiddenEnv}
	if rules.Options.Resolvers != nil {
		o.Resolver = func(name string) bool { return strings.Contains(strings.Join(rules.Options.Resolvers, " "), name) }
	}
	return o
}

// Each error must have the form "field: problem: fix", list the supported values, or name a required value.
func TestEveryErrorSuggestsAFix(t *testing.T) {
	tables, err := filepath.Glob("testdata/*.txt")
	must(t, err)
	output := regexp.MustCompile(
		`^refused (spec|metadata)[.\w\[\]/-]*: (Invalid value: .+[:,;] .+|Forbidden: .+: .+|Required value: .+|Unsupported value: .+: supported values: .+)$`)
	for _, file := range tables {
		table, err := os.ReadFile(file)
		must(t, err)
		for line := range strings.Lines(string(table)) {
			if line = strings.TrimSuffix(line, "\n"); strings.HasPrefix(line, "refused ") && !output.MatchString(line) {
				t.Errorf("%s has the line %q, want it to match %s", file, line, output)
			}
		}
	}
}

func parse(t *testing.T, text string, into any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), into); err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
}

// validator returns a function that validates a YAML object. That function also checks that defaulting does not change the validation result.
func validator[T any](validate func(*T, Options) (finding.List, finding.List),
	fill func(Options) func(*T)) func(t *testing.T, text string) (finding.List, finding.List) {
	return func(t *testing.T, text string) (finding.List, finding.List) {
		t.Helper()
		o := optionsIn(t, text)
		var object T
		parse(t, text, &object)
		before := jsonOf(t, object)
		errs, warnings := validate(&object, o)
		if after := jsonOf(t, object); after != before {
			t.Errorf("validation changed\n%s\nto\n%s", before, after)
		}
		fill(o)(&object)
		if filled := printed(validate(&object, o)); filled != printed(errs, warnings) {
			t.Errorf("defaulting changed the validation result of\n%s:\n%s", text, filled)
		}
		return errs, warnings
	}
}

func updateValidator[T any](validate func(updated, old *T, o Options) field.ErrorList) func(t *testing.T, text string) (finding.List, finding.List) {
	return func(t *testing.T, text string) (finding.List, finding.List) {
		t.Helper()
		before, after, ok := strings.Cut(text, "\n=>\n")
		if !ok {
			t.Fatalf("no => in\n%s", text)
		}
		var old, updated T
		parse(t, before, &old)
		parse(t, after, &updated)
		return finding.Rejections(validate(&updated, &old, optionsIn(t, before))...), nil
	}
}

func jsonOf(t *testing.T, object any) string {
	t.Helper()
	raw, err := json.Marshal(object)
	must(t, err)
	return string(raw)
}

func TestVariablesLeftAfterSubstitutionAreValidatedAsPlainText(t *testing.T) {
	for spec, want := range map[string]string{
		"steps: [{image: i, onError: $(params.x)}]": "refused spec.taskSpec.steps[0].onError: Unsupported value: " +
			"\"$(params.x)\": supported values: \"continue\", \"continueAndFail\", \"stopAndFail\"\n",
		"steps: [{image: i, when: [{cel: \"$(context.task.retry-count)\"}]}]": "accepted\n",
		"steps: [{image: i, script: \"$(params.none)\"}]":                     "accepted\n", // A substituted value may look like a reference.
		"steps: [{image: i}], results: [{name: r, value: \"\"}]":              "accepted\n",
	} {
		var task crds.TaskSpec
		parse(t, "{"+spec+"}", &task)
		if got := printed(finding.Rejections(ResolvedTask(&task, field.NewPath("spec", "taskSpec"), Options{CEL: true})...), nil); got != want {
			t.Errorf("%s:\n got %swant %s", spec, got, want)
		}
	}
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}
