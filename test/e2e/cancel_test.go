//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

// Pipelines-as-Code would report a run that is stored as Cancelled and unfinished as a success.
func TestEveryClientCancelsAPullRequestsRunSafely(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	run := func(name, specStatus string) string {
		return `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: ` + name + `, labels: {pipelinesascode.tekton.dev/state: started}},
  spec: {status: "` + specStatus + `", pipelineSpec: {tasks: [{name: a, taskRef: {apiVersion: example.com/v1, kind: Wait}}],
    finally: [{name: last, taskSpec: {steps: [{image: busybox, script: "true"}]}}]}}}`
	}
	const merge = `{"spec": {"status": "Cancelled"}}`
	clients := map[string][]string{
		"merge":   {"patch", "pipelinerun", "merge", "--type=merge", "-p", merge},
		"json":    {"patch", "pipelinerun", "json", "--type=json", "-p", `[{"op": "replace", "path": "/spec/status", "value": "Cancelled"}]`},
		"v1beta1": {"patch", "pipelineruns.v1beta1.tekton.dev", "v1beta1", "--type=merge", "-p", merge},
		"pending": {"patch", "pipelinerun", "pending", "--type=merge", "-p", merge},
		"apply":   {"apply", "-f", "-"},
		"server":  {"apply", "--server-side", "--force-conflicts", "-f", "-"},
		"new":     {"create", "-f", "-"},
	}
	for name, args := range clients {
		switch name {
		case "new":
		case "pending":
			s.create(run(name, "PipelineRunPending"))
		default:
			s.create(run(name, ""))
			s.untilPipelineRun(name, "Running")
		}
		out, err := s.try(run(name, "Cancelled"), append(args, "-o", "jsonpath=stored {.spec.status}.")...)
		require.NoError(t, err)
		require.Contains(t, out, "stored CancelledRunFinally.")
		s.untilPipelineRun(name, "Cancelled")
	}
	require.Equal(t, s.must("get", "taskruns", "-o", "name"), "")
	if out, err := s.try(run("server", "Cancelled"), clients["server"]...); err != nil || strings.Contains(out, "invalid") {
		t.Errorf("apply the same file again: %v: %s", err, out)
	}
}
