//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/remotes"
)

func TestBundlesAcceptedByEarlierReleasesStillRun(t *testing.T) {
	t.Parallel()
	s, host := newSpace(t), remotes.New(t)
	bundle := serveOnNode(t, host) + "/tasks"
	host.Push("tasks",
		remotes.Layer{Kind: "task", Name: "stray", Content: taskYAML("name: s, image: busybox, description: d, script: echo stray")},
		remotes.Layer{Kind: "task", Name: "dup", Content: taskYAML("name: s, image: busybox, script: exit 1, script: echo last")},
		remotes.Layer{Kind: "task", Name: "invalid", Content: taskYAML("name: s")},
		remotes.Layer{Kind: "pipeline", Name: "p", Content: fmt.Sprintf(`{apiVersion: tekton.dev/v1beta1, kind: Pipeline, metadata: {name: p}, spec: {tasks: [
  {name: dup, taskRef: {name: dup, bundle: %[1]q}},
  {name: skipped, when: [{input: a, operator: in, values: [b]}], taskRef: {name: invalid, bundle: %[1]q}}]}}`, bundle)})
	s.create(strings.ReplaceAll(
		runYAML("TaskRun", "stray", fmt.Sprintf("taskRef: {name: stray, bundle: %q}", bundle))+
			runYAML("PipelineRun", "p",
				fmt.Sprintf("pipelineRef: {name: p, bundle: %q}, taskRunTemplate: {podTemplate: {env: [{name: X, value: set}]}}", bundle)),
		"tekton.dev/v1", "tekton.dev/v1beta1"))

	s.completes("taskrun/stray", "{.status.taskSpec.steps[0].script}", "Succeeded", "echo stray")
	s.completes("pipelinerun/p", "", "Completed", "Skipped: 1")
	s.completes("taskrun/p-dup", "{.status.taskSpec.steps[0].script} X={.spec.podTemplate.env[0].value}", "Succeeded", "echo last", "X=set")
	eventually(t, "a warning about each document", func() bool {
		events := s.must("get", "events", "--field-selector=reason=DefinitionWarning", "-o", "jsonpath={.items[*].message}")
		return strings.Contains(events, `unknown field "description"`) && strings.Contains(events, `the key "script" replaces`)
	})
}

func TestEditsOfAPendingRunTakeEffect(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	const task = `taskSpec: {params: [{name: v}], steps: [{name: s, image: busybox, command: [test, $(params.v), =, approved]}]}`
	const draft, metadata = "params: [{name: v, value: draft}], ", "r"
	s.create(runYAML("TaskRun", metadata, "status: TaskRunPending, "+draft+task) +
		runYAML("PipelineRun", metadata, "status: PipelineRunPending, "+draft+"pipelineSpec: {params: [{name: v}], tasks: [{name: a, "+task+"}]}"))
	for _, kind := range []string{"TaskRun", "PipelineRun"} {
		s.must("wait", kind+"/r", "--for=jsonpath={.status.conditions[0].reason}="+kind+"Pending", "--timeout="+patience.String())
		s.must("patch", kind+"/r", "--type=merge", "-p", `{"spec":{"status":null,"params":[{"name":"v","value":"approved"}]}}`)
	}
	s.completes("pipelinerun/r", "", "Succeeded")
	for _, name := range []string{"r", "r-a"} {
		s.completes("taskrun/"+name, "{.status.taskSpec.steps[0].command[1]}", "Succeeded", "approved")
	}
}
