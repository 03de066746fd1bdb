//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

// The clone's directory is named after the run, and only one combination of the matrix fails.
const loopPipeline = `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}],
    params: [{name: subdirectory, value: $(context.pipelineRun.name)}]},
  {name: test, runAfter: [fetch], matrix: {params: [{name: python, value: ["3.12", "3.13"]}]}, taskSpec: {params: [{name: python}], steps: [
    {image: busybox, workingDir: $(workspaces.source.path)/$(context.pipelineRun.name), command: [sh, test.sh, $(params.python)]}]}},
  {name: publish, runAfter: [test], taskSpec: {steps: [
    {image: busybox, workingDir: $(workspaces.source.path), script: mkdir reports && touch reports/a && echo PUBLISHED}]}}]}}`

func TestFailedRunsOnlyTheFailedCombinationOnTheCurrentFiles(t *testing.T) {
	t.Parallel()
	s := newPageShell(t, program(t))
	s.save(".tekton/ci.yaml", loopPipeline)
	s.save("test.sh", `test "$1" = 3.12`)
	s.run("millrace run --out source:reports=reports --save --dry-run >/dev/null 2>&1; ! millrace run >/dev/null 2>&1")
	s.save("test.sh", `echo "fixed for $1"`)
	for _, flags := range []string{"--failed", "--only 'test[python=3.13]'"} {
		out, err := s.command("millrace run " + flags).CombinedOutput()
		got := string(out)
		if err != nil || strings.Contains(got, "3.12") || strings.Contains(got, "PUBLISHED") {
			t.Errorf("%s: %v\n%s", flags, err, got)
		}
		require.Contains(t, got, "fixed for 3.13", "Not downloading the saved --out source:reports")
		require.Equal(t, strings.Count(got, "Not a full run") == 2, flags == "--failed")
	}
}
