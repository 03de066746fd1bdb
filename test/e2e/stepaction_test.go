//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"millrace/test/util/require"
)

func reportingAction(version, by string) string {
	return fmt.Sprintf(`{apiVersion: tekton.dev/%s, kind: StepAction, metadata: {name: scan},
  spec: {image: busybox, results: [{name: by}], script: 'printf %s >$(step.results.by.path)'}}`, version, by)
}

func TestSharedTaskRunsTheStepActionOfItsOwnNamespace(t *testing.T) {
	team := newSpace(t)
	platform := newNamedSpace(t, "e2e-platform-"+randomName(5))
	platform.create(reportingAction("v1", "platform"))
	platform.create(`{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: check},
  spec: {results: [{name: by, value: $(steps.scan.results.by)}], steps: [{name: scan, ref: {name: scan}}]}}`)
	team.create(reportingAction("v1beta1", "team"))
	team.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: run}, spec: {pipelineSpec: {tasks: [
  {name: shared, taskRef: ` + resolverRef("cluster", "kind=task", "name=check", "namespace="+platform.ns) + `},
  {name: own, taskSpec: {steps: [{name: scan, ref: {name: scan}}]}}]}}}`)

	team.untilPipelineRun("run", "Succeeded")
	team.wantField("taskrun/run-shared", ".status.results[0].value", "platform")
	team.wantField("taskrun/run-shared", ".status.resolvedTaskNamespace", platform.ns)
	team.wantField("taskrun/run-own", ".status.steps[0].results[0].value", "team")
	require.Contains(t, team.must("get", "stepactions.v1.tekton.dev/scan", "-o", "yaml"), "printf team")
	require.Contains(t, platform.must("get", "stepactions.v1alpha1.tekton.dev/scan", "-o", "yaml"), "printf platform")
}
