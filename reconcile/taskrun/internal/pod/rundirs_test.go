package pod

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/fixture"
)

func scriptSteps(n int) string {
	return "steps: [" + strings.Repeat("{image: x, script: x}, ", n) + "]"
}

func runMounts(c corev1.Container) string {
	var mounts []string
	for _, m := range c.VolumeMounts {
		if name, ok := strings.CutPrefix(m.Name, sharedRunVolume); ok {
			mounts = append(mounts, fmt.Sprintf("%s=run%s:%s,%s", m.MountPath, name, m.SubPath, map[bool]string{true: "ro", false: "rw"}[m.ReadOnly]))
		}
	}
	return strings.Join(mounts, " ")
}

func TestStepsShareOneRunVolumeUnlessTheTaskNeedsSeparateOnes(t *testing.T) {
	const (
		shared   = "/tekton/run=run:dirs,ro /tekton/run/1=run:dirs/1,rw"
		three    = "/tekton/run/0=run-0:,ro /tekton/run/1=run-1:,rw /tekton/run/2=run-2:,ro"
		separate = three + " /tekton/run/3=run-3:,ro"
	)
	four := "taskSpec: {" + scriptSteps(4)
	for spec, want := range map[string]string{
		"taskSpec: {" + scriptSteps(3) + "}": three,
		four + "}":                           shared,
		four + "}\npodTemplate: {runtimeClassName: kata}":                                                                           separate,
		four + ", stepTemplate: {workingDir: /tekton/run/mine}}":                                                                    separate,
		four + ", workspaces: [{name: w, mountPath: /tekton/./run/w}]}\nworkspaces: [{name: w, emptyDir: {}}]":                      separate,
		four + ", sidecars: [{image: x, command: [x], volumeMounts: [{name: tekton-internal-run-0, mountPath: /tekton/./run/0}]}]}": separate,
	} {
		if got := runMounts(podOf(t, spec).Spec.Containers[1]); got != want {
			t.Errorf("%s:\n got %s\nwant %s", spec, got, want)
		}
	}
}

func TestMountsPerStepDoNotDependOnTheNumberOfSteps(t *testing.T) {
	mounts := func(steps int) int {
		return len(podOf(t, "taskSpec: {"+scriptSteps(steps)+"}").Spec.Containers[steps-1].VolumeMounts)
	}
	if few, many := mounts(minStepsToShare), mounts(50); few != many {
		t.Errorf("a step has %d mounts among %d steps, and %d among 50", few, minStepsToShare, many)
	}
}

func TestResultsSidecarReadsTheSharedRunVolume(t *testing.T) {
	run := fixture.TaskRun(t, "taskSpec: {results: [{name: r}], "+scriptSteps(4)+"}")
	pod := fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, Config: Config{ResultsFromLogs: true}})).Pod
	if got, want := runMounts(pod.Spec.Containers[4]), crds.PathRun+"=run:dirs,ro"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
