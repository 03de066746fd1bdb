package lint

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

// Run with -rewrite to update the expected output. To keep the inputs short, the test adds each apiVersion.
func TestLintFindsCachesThatCannotWork(t *testing.T) {
	datadriven.RunTest(t, "testdata/caches.txt", func(t *testing.T, d *datadriven.TestData) string {
		t.Helper()
		const version = "apiVersion: tekton.dev/v1\n"
		input := version + strings.ReplaceAll(d.Input, "---\n", "---\n"+version)
		report, err := Check([]string{"-"}, strings.NewReader(input), Config{Admission: validation.Options{Alpha: true}})
		require.NoError(t, err)
		var out strings.Builder
		for _, f := range report.Findings {
			if f.Severity != Warning && !strings.HasPrefix(f.Message, "Forbidden: ") { // admission rejects a value that no task can use
				t.Errorf("%s: got the error %s, want a warning", d.Pos, f)
			}
			if f.Rule != RulePortability {
				fmt.Fprintf(&out, "%s: %s\n", strings.Replace(f.Field, "metadata.annotations[millrace.dev/", "[", 1), f.Message)
			}
		}
		return out.String()
	})
}
