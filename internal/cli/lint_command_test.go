package cli

import (
	"os"
	"strings"
	"testing"
)

func TestLintAndPruneCommandsReturnExpectedExitCodes(t *testing.T) {
	t.Chdir(t.TempDir())
	const task = "apiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\nspec:\n  steps: [{image: i}]\n  params: [{name: p, enum: [a]}]\n  typo: 1\n"
	const remote = "---\n{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: p}, " +
		"spec: {tasks: [{name: a, taskRef: &r {resolver: cluster, params: [{name: name, value: x}]}}, {name: b, taskRef: *r}]}}\n" +
		"---\n{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {pipelineRef: {resolver: cluster, params: [{name: name, value: x}]}}}\n"
	must(t, os.WriteFile("task.yaml", []byte(task+remote), 0o644))
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"lint .", 1, "task.yaml:6:22: spec.params[0].enum: "},
		{"lint task.yaml -o json", 1, `"column": 22`},
		{"lint . -o json --set enable-param-enum=true", 1, `"rule": "unknown-field"`},
		{"lint . --strict --set enable-param-enum=true", 1, "task.yaml:7:3: spec.typo: "},
		{"lint . --set enable-param-enum=maybe", 2, "enable-param-enum=maybe"},
		{"lint . --set nonsense=1", 2, "nonsense"},
		{"lint . -o json", 1, `"rule": "admission"`},
		{"lint . --disable unknown-field --set enable-param-enum=true", 0, ""},
		{"lint . --disable admission", 1, "or remove it [unknown-field]\n"},
		{"lint . --disable admission,unknown-field,portability -o json", 0, `"findings": []`},
		{"lint . --disable admision", 2, `unknown rule "admision": did you mean "admission"?`},
		{"lint . --disable all", 2, "use one of syntax, "},
		{"lint .", 1, "note: 2 tasks and 1 pipeline could not be checked"},
		{"lint . -o json", 1, `"uncheckedTasks": 2`},
		{"lint missing.yaml", 2, "missing.yaml"},
		{"lint", 2, "nothing to check"},
		{"prune", 2, "--dry-run"},
	} {
		var out strings.Builder
		code := App{}.Execute(t.Context(), strings.Fields(c.args), func(string) string { return "" }, &out, &out)
		if code != c.code || !strings.Contains(out.String(), c.want) {
			t.Errorf("%s: exit code %d with %q, want %d with %q", c.args, code, &out, c.code, c.want)
		}
	}
}
