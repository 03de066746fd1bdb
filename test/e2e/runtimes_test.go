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

func needsImageVolumes(t *testing.T) {
	t.Helper()
	needsKubernetes(t, "1.35", "image volumes are off by default before that")
	if runtime := containerRuntime(t); runtime == runtimeCRIO || runtime == runtimeDocker {
		t.Skipf("needs image volumes, which Millrace does not use on %s", runtime)
	}
}

// With an image volume, the second run would crash CRI-O.
func TestStepThatCannotStartFailsOnlyItsOwnRun(t *testing.T) {
	t.Parallel()
	s, reason := newSpace(t), "StepFailed"
	if containerRuntime(t) == runtimeCRIO {
		reason = "PodCreationFailed"
	}
	initContainers := func(run string) string {
		s.create(fmt.Sprintf(echoRun, run))
		s.untilReason(run, "Succeeded")
		return s.field("pod/"+run+"-pod", "{.spec.initContainers[*].name}")
	}
	before := initContainers("before")
	s.create(runYAML("TaskRun", "mount", `taskSpec: {volumes: [{name: v, emptyDir: {}}],
  steps: [{image: busybox, volumeMounts: [{name: v, mountPath: /etc/group}], script: echo}]}`))
	s.create(runYAML("TaskRun", "directory", `taskSpec: {steps: [{image: busybox, workingDir: /etc/passwd, script: echo}]}`))
	s.completes("taskrun/mount", "", reason, "etc/group")
	s.completes("taskrun/directory", "", "ot a directory") // runc writes "not", and crun "Not"
	require.Equal(t, initContainers("after"), before)
}

func TestFailedImageVolumeChangesOnlyItsOwnNamespace(t *testing.T) {
	needsImageVolumes(t)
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

func TestFirstPodHasAnInitContainerOnCRIOAndDocker(t *testing.T) {
	if runtime := containerRuntime(t); runtime != runtimeCRIO && runtime != runtimeDocker {
		t.Skip("needs CRI-O or Docker")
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
	var objects, spec, want string
	switch containerRuntime(t) {
	case runtimeCRIO:
		// The pod has a limit of its own only if the init container has one too.
		objects = "{apiVersion: v1, kind: LimitRange, metadata: {name: tiny}, spec: {limits: [{type: Container, default: {memory: 8Mi}}]}}\n"
		spec, want = "taskSpec: {steps: [{image: busybox, script: echo}]}", "Raise the memory limits"
	case runtimeDocker:
		spec, want = "podTemplate: {hostUsers: false}, taskSpec: {steps: [{image: busybox, script: echo}]}", "Remove hostUsers"
	default:
		t.Skip("needs CRI-O or Docker")
	}
	s := newSpace(t)
	s.create(objects + runYAML("TaskRun", "refused", spec))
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
