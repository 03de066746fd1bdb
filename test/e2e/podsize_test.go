//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

func TestStepsCannotChangeEachOthersState(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(scenario(t, "isolated-steps"))
	r := s.untilReason("isolated", "Succeeded")
	if got := fmt.Sprint(r.Status.Results); got != "[{seen original 7}]" {
		t.Errorf("the last step saw %s, want original 7", got)
	}
}

func TestLargePodKeepsTheOwnersOfItsMutableFields(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create("{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: large}, spec: {taskSpec: {steps: [" +
		strings.Repeat("{image: busybox, script: 'true'}, ", 4) + "]}}}")
	pod := s.untilReason("large", "Succeeded").Status.PodName
	fields := s.field("pod/"+pod, "{.metadata.managedFields[*].fieldsV1}")
	if strings.Contains(fields, "f:volumeMounts") || !strings.Contains(fields, "f:containerStatuses") {
		t.Errorf("want the kubelet's fields and no mounts in %s", fields)
	}
	apply := func(metadata, spec string) error {
		_, err := kubectl("{apiVersion: v1, kind: Pod, metadata: {name: "+pod+", "+metadata+"}, spec: {"+spec+"}}",
			"-n", s.ns, "apply", "--server-side", "--field-manager=other", "-f", "-")
		return err
	}
	for _, change := range [][2]string{{"labels: {tekton.dev/taskRun: other}", ""}, {"", "containers: [{name: step-unnamed-0, image: other}]"}} {
		if err := apply(change[0], change[1]); err == nil || !strings.Contains(err.Error(), `conflict with "millrace"`) {
			t.Errorf("applying %q: got %v, want a conflict with millrace", change, err)
		}
	}
	if err := apply("labels: {team: a}", ""); err != nil {
		t.Error(err)
	}
}
