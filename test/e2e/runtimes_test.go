//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// The container runtimes, as a Node's status names them.
const (
	runtimeCRIO   = "cri-o"
	runtimeDocker = "docker"
)

// containerRuntime returns the runtime of the cluster's first node.
func containerRuntime(t *testing.T) string {
	t.Helper()
	name, _, _ := strings.Cut(space{t: t}.field("nodes", "{.items[0].status.nodeInfo.containerRuntimeVersion}"), "://")
	return name
}

// skipOn skips a test whose set-up does not work with the runtime.
func skipOn(t *testing.T, runtime, because string) {
	t.Helper()
	if containerRuntime(t) == runtime {
		t.Skipf("not on %s, because %s", runtime, because)
	}
}

func TestStepThatCannotStartDoesNotTurnOffImageVolumes(t *testing.T) {
	needsKubernetes(t, "1.35", "image volumes are off by default before that")
	skipOn(t, runtimeDocker, "it has no image volumes")
	t.Parallel()
	s := newSpace(t)
	s.create(runYAML("TaskRun", "broken", `taskSpec: {volumes: [{name: v, emptyDir: {}}],
  steps: [{image: busybox, volumeMounts: [{name: v, mountPath: /etc/group}], script: echo}]}`))
	reason := "StepFailed"
	if containerRuntime(t) == runtimeCRIO {
		reason = "PodCreationFailed"
	}
	s.completes("taskrun/broken", "", reason, "etc/group")

	s.create(fmt.Sprintf(echoRun, "later"))
	s.untilReason("later", "Succeeded")
	s.wantField("pod/later-pod", ".spec.initContainers[*].name", "")
}

func TestFailedImageVolumeChangesOnlyItsOwnNamespace(t *testing.T) {
	needsKubernetes(t, "1.35", "image volumes are off by default before that")
	skipOn(t, runtimeDocker, "it has no image volumes")
	t.Parallel()
	// The runtime's message names the entrypoint, as it does on a node that starts containers without their image volumes.
	s, other := newSpace(t), newSpace(t)
	s.create(runYAML("TaskRun", "broken", `taskSpec: {volumes: [{name: v, emptyDir: {}}],
  steps: [{image: busybox, volumeMounts: [{name: v, mountPath: /etc/group/tekton/bin/entrypoint}], script: echo}]}`))
	s.completes("taskrun/broken", "", "tekton/bin")

	for in, want := range map[space]string{s: "prepare", other: ""} {
		in.create(fmt.Sprintf(echoRun, "later"))
		in.untilReason("later", "Succeeded")
		in.wantField("pod/later-pod", ".spec.initContainers[*].name", want)
	}
}

func TestFirstPodHasAnInitContainerIfNoNodeHasImageVolumes(t *testing.T) {
	if containerRuntime(t) != runtimeDocker {
		t.Skip("needs Docker")
	}
	t.Parallel()
	s := newSpace(t)
	s.create(fmt.Sprintf(echoRun, "first"))
	s.untilReason("first", "Succeeded")
	s.wantField("pod/first-pod", ".spec.initContainers[*].name", "prepare")
	s.wantField("events", `.items[?(@.reason=="Failed")].message`, "")
}

func TestRunFailsIfTheRuntimeRefusesItsSandbox(t *testing.T) {
	t.Parallel()
	var spec, want string
	switch containerRuntime(t) {
	case runtimeCRIO:
		spec, want = "taskSpec: {steps: [{image: busybox, computeResources: {limits: {memory: 8Mi}}, script: echo}]}", "Raise the memory limits"
	case runtimeDocker:
		spec, want = "podTemplate: {hostUsers: false}, taskSpec: {steps: [{image: busybox, script: echo}]}", "Remove hostUsers"
	default:
		t.Skip("needs CRI-O or Docker")
	}
	s := newSpace(t)
	s.create(runYAML("TaskRun", "refused", spec))
	s.completes("taskrun/refused", "", "PodCreationFailed", want)
}

func TestHermeticRootStepNamesTheCapabilityThatItLacks(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: root, annotations: {experimental.tekton.dev/execution-mode: hermetic}},
  spec: {taskSpec: {steps: [{image: busybox, securityContext: {capabilities: {drop: [SETFCAP]}}, script: echo}]}}}`)
	s.untilReason("root", "StepFailed")
	require.Contains(t, s.must("logs", "root-pod"), "needs the capability SETFCAP")
}
