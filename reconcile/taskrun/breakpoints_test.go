package taskrun

import (
	"slices"
	"testing"
)

func TestDebugBreakpointsArePassedToThePod(t *testing.T) {
	c := configuredCluster(t, Config{Alpha: true}, `debug: {breakpoints: {onFailure: enabled, beforeSteps: [b]}},
  taskSpec: {steps: [{name: a, image: x, script: x}, {name: b, image: x, script: x}]}`)
	c.settle(nil)
	for _, step := range c.pod().Spec.Containers {
		if flagOf(step, "-debug_dir") != "/tekton/debug" || slices.Contains(step.Args, "-debug_before_step") != (step.Name == "step-b") {
			t.Errorf("%s: %q", step.Name, step.Args)
		}
	}
}
