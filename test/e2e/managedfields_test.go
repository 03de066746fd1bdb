//go:build e2e

package e2e

import (
	"fmt"
	"testing"
)

const echoRun = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s},
  spec: {taskSpec: {steps: [{name: a, image: busybox, script: echo hello}]}}}`

func TestFieldTrackingIsOffUntilAServerSideApply(t *testing.T) {
	s := newSpace(t)
	apply := func(manager, yaml string) {
		if out, err := kubectl("---\n"+yaml, "-n", s.ns, "apply", "--server-side", "--field-manager="+manager, "-f", "-"); err != nil {
			t.Fatal(out, err)
		}
	}
	expect := func(object, path, want string) {
		if got := s.must("get", object, "-o", "jsonpath={"+path+"}"); got != want {
			t.Errorf("%s %s = %q, want %q", object, path, got, want)
		}
	}
	const appliers = `.metadata.managedFields[?(@.operation=="Apply")].manager`
	s.create("---\n" + fmt.Sprintf(echoRun, "created"))
	apply("gitops", fmt.Sprintf(echoRun, "applied"))
	s.untilReason("created", "Succeeded")
	expect("taskrun/created", ".metadata.managedFields", "")
	expect("pod/created-pod", ".metadata.managedFields", "")
	s.create(`---
{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: parent},
  spec: {pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [{image: busybox, script: echo hello}]}}]}}}`)
	s.must("wait", "--for=create", "--timeout=2m", "pod/parent-a-pod")
	expect("taskrun/parent-a", ".metadata.managedFields", "")
	expect("taskrun/applied", appliers, "gitops")

	// Tekton Chains and Results annotate completed runs in this way.
	apply("chains", `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: created, annotations: {signed: "true"}}}`)
	expect("taskrun/created", appliers, "chains")
	expect("taskrun/created", ".spec.taskSpec.steps[0].script", "echo hello")
	apply("labeller", `{apiVersion: v1, kind: Pod, metadata: {name: created-pod, labels: {team: a}}}`)
	expect("pod/created-pod", appliers, "labeller")
	expect("pod/created-pod", ".spec.containers[0].name", "step-a")
}
