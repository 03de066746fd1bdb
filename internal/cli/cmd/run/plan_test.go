package run

import (
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"millrace/internal/cli/cmd/run/settings"
	"millrace/internal/cli/command"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

func runOfBuild(name string) string {
	return "apiVersion: tekton.dev/v1\nkind: PipelineRun\nmetadata: {generateName: " + name + "-}\nspec:\n  pipelineRef: {name: build}\n"
}

func TestLaterBuildsPrintOnlyChangesAndKeepTheRun(t *testing.T) {
	filetest.InNewDir(t, "tekton/r.yaml="+runOfBuild("one"), `tekton/p.yaml={apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: build},
  spec: {params: [{name: a, default: x}], tasks: [{name: t, taskSpec: {steps: [{image: i, script: echo $(params.a)}]}}]}}`)
	out := new(strings.Builder)
	streams := command.Streams{Err: out, Getenv: os.Getenv}
	s, err := settings.Resolve(t.Context(), streams, &settings.Flags{DryRun: true}, new(pflag.FlagSet), "")
	require.NoError(t, err)
	r := &runner{Settings: s, Streams: streams}
	build := func(run string, wantRun bool) string {
		t.Helper()
		out.Reset()
		require.WriteFile(t, "tekton/r.yaml", run)
		if err := r.plan(t.Context()).err; err != nil && !wantRun {
			out.WriteString(err.Error())
		} else if err != nil || !wantRun {
			t.Fatalf("got the error %v:\n%s", err, out)
		}
		return out.String()
	}
	require.Contains(t, build(runOfBuild("one"), true), `Running PipelineRun "one"`, "warning: ")
	require.Equal(t, build(runOfBuild("one"), true), "")
	require.Contains(t, build(runOfBuild("two"), true), `Running PipelineRun "two"`)
	for range 2 {
		require.Contains(t, build(runOfBuild("two")+"  typo: 1", false), "typo")
	}
	require.Contains(t, build(strings.Replace(runOfBuild("two"), "PipelineRun", "Pipelinerun", 1), false), "cannot be identified")
	require.Contains(t, build("", false), "the files now select a Pipeline instead of the PipelineRun in tekton/r.yaml")
}
