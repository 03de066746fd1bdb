package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// aliasedTask returns a five-line Task that uses YAML aliases to repeat a string of the given size 1,000 times.
func aliasedTask(size int) string {
	return "---\napiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\n" +
		"spec: {steps: [{image: i, args: [&a " + strings.Repeat("x", size) + strings.Repeat(", *a", 1000) + "]}]}\n"
}

func TestOversizedYAMLInputIsRejected(t *testing.T) {
	const duplicate = "---\napiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: &a t}\nspec: {steps: [{image: *a}]}\nkind: Task\n"
	const warning = `<stdin>:%d:1: warning: the key "kind" replaces the one on line %d: remove one of them [duplicate-key]`
	for name, c := range map[string]struct {
		input   string
		objects int
		want    []string
	}{
		"aliases hide no other document": {aliasedTask(200_000) + duplicate, 1, []string{
			"<stdin>:5:1: the document expands to more than 4 MiB: use fewer aliases, or split it [syntax]", fmt.Sprintf(warning, 11, 8),
		}},
		"documents share the expansion limit": {aliasedTask(3000) + aliasedTask(3000) + duplicate, 2, []string{
			"<stdin>:6:1: together with other documents, this one expands to more than 4 MiB: use fewer aliases [syntax]", fmt.Sprintf(warning, 16, 13),
		}},
		"large JSON value": {`{} "` + strings.Repeat("x", 9<<20) + `"`, 0, []string{"<stdin>:1:1: the document is larger than 4 MiB: split it [syntax]"}},
		"YAML documents":   {strings.Repeat("---\n", maxDocuments+1), 0, []string{"<stdin>:1:1: the file has more than 20000 documents: split it [syntax]"}},
		"JSON documents":   {strings.Repeat("{}", maxDocuments+1), 0, []string{"<stdin>:1:1: the file has more than 20000 documents: split it [syntax]"}},
		"dense documents": {strings.Repeat("--- ["+strings.Repeat("a,", 90_000)+"]\n", 6), 0, []string{
			"<stdin>:1:1: the file has more than 500000 YAML syntax characters (, : ? [ { # -): split it [syntax]",
		}},
	} {
		report := check(t, c.input, "-")
		var got []string
		for _, f := range report.Findings {
			got = append(got, f.String())
		}
		if diff := cmp.Diff(c.want, got); diff != "" || report.Objects != c.objects {
			t.Errorf("%s: %d objects, want %d\n%s", name, report.Objects, c.objects, diff)
		}
	}
}

func TestLintStopsReportingAfter100ErrorsInADocument(t *testing.T) {
	report := check(t, "apiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\nspec: {steps: [{image: i, args: ["+strings.Repeat("1,", 150)+"]}]}", "-")
	const want = "<stdin>:1:1: the document has more than 100 errors: fix these to see the rest [admission]"
	if report.Errors != 101 || report.Findings[0].String() != want {
		t.Errorf("%d errors, starting with %s", report.Errors, report.Findings[0])
	}
}

func TestManyDocumentsWithSmallYAMLAliasesAreAccepted(t *testing.T) {
	document := "--- [&a " + strings.Repeat("x", 1000) + strings.Repeat(", *a", 9) + "]\n"
	if report := check(t, strings.Repeat(document, 500), "-"); len(report.Findings) > 0 {
		t.Error(report.Findings[0])
	}
}

func TestLintAcceptsAYAMLVersionDirectiveBeforeEachDocument(t *testing.T) {
	const task = "%YAML 1.1\n---\n{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{image: i}]}}\n...\n"
	if report := check(t, task+task, "-"); report.Objects != 2 || len(report.Findings) > 0 {
		t.Errorf("%+v", report)
	}
}
