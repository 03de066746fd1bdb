//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

func (s space) wantField(object, path, want string) {
	s.t.Helper()
	if got := s.field(object, "{"+path+"}"); got != want {
		s.t.Errorf("%s %s = %s, want %s", object, path, got, want)
	}
}

// The three scenarios run at the same time to keep the suite short.
func TestArtifactsBreakpointsAndHermeticModeWork(t *testing.T) {
	s := newSpace(t)
	s.configure("feature-flags", "enable-api-fields=alpha", "enable-artifacts=true")
	eventually(t, "the feature flags to apply", func() bool {
		_, err := s.try(scenario(t, "artifacts"), "create", "-f", "-")
		return err == nil
	})
	s.create(scenario(t, "breakpoints"))
	s.create(scenario(t, "hermetic"))

	pod := s.until("debug", "running", firstStepRuns).Status.PodName
	for i, script := range []string{"continue", "fail-continue", "beforestep-continue", "beforestep-fail-continue"} {
		container, script := "step-"+"abcd"[i:i+1], "/tekton/debug/scripts/debug-"+script
		eventually(t, container+" to pause", func() bool {
			log, err := s.try("", "logs", pod, "-c", container)
			return err == nil && strings.Contains(log, script)
		})
		if out, err := s.try("", "exec", pod, "-c", container, "--", script); err != nil {
			t.Logf("the container may have exited before %s did: %s", script, out)
		}
	}
	s.untilReason("debug", "StepFailed")
	s.wantField("taskrun/debug", ".status.steps[*].terminated.exitCode", "0 1 0 1 1")
	s.wantField("taskrun/debug", ".status.steps[4].terminationReason", "Skipped")

	s.untilReason("hermetic", "Succeeded")

	s.untilPipelineRun("artifacts", "Succeeded")
	const image, source = `[{"digest":{"sha256":"1"},"uri":"pkg:a"}]`, `[{"uri":"$(context.taskRun.name)"}]`
	const outputs = `[{"buildOutput":true,"name":"image","subject":true,"values":` + image + `}]`
	s.wantField("taskrun/artifacts-build", ".status.steps[0].outputs", outputs)
	s.wantField("taskrun/artifacts-build", ".status.artifacts", `{"inputs":[{"name":"source","values":`+source+`}],"outputs":`+outputs+`}`)
	s.wantField("taskrun/artifacts-build", ".status.results[0].value", image+" "+image)
	s.wantField("taskrun/artifacts-deploy", ".status.results[0].value", image+" "+source)
}
