package pod

import (
	"fmt"
	"slices"
	"testing"

	"millrace/test/util/fixture"
)

func TestOnlySidecarsWithARestartPolicyBecomeNativeSidecars(t *testing.T) {
	run := fixture.TaskRun(t, `taskSpec: {steps: [{name: s, image: x, script: x}], sidecars: [
  {name: plain, image: x, script: x},
  {name: script, image: x, script: x, restartPolicy: Always},
  {name: image, image: x, args: [a, b], restartPolicy: Always}]}`)
	pod := fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, ImageVolume: true})).Pod
	var got []string
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers[1:]) {
		got = append(got, fmt.Sprint(c.Name, " ", c.RestartPolicy != nil, " ", c.Args[:2]))
	}
	want := []string{"sidecar-script true [-min_lifetime 5s]", "sidecar-image true [a b]", "sidecar-plain false [-exec -termination_path]"}
	if !slices.Equal(got, want) || len(pod.Spec.InitContainers) != 2 {
		t.Errorf("%d init containers\n got %q\nwant %q", len(pod.Spec.InitContainers), got, want)
	}
}
