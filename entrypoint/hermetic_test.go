package main

import (
	"os"
	"strings"
	"testing"
)

// Network isolation needs user namespaces. On a machine without user namespaces, the entrypoint must refuse to run the command.
func TestHermeticStepNeverRunsWithAccessToThePodNetwork(t *testing.T) {
	own, err := os.Readlink("/proc/self/ns/net")
	must(t, err)
	const line = "readlink /proc/self/ns/net"
	byFlag, byEnv := newPod(t).sh(line, "-hermetic"), newPod(t).sh(line)
	byEnv.Env = append(os.Environ(), "TEKTON_HERMETIC=1")
	for _, step := range []*container{byFlag, byEnv} {
		if step.run() != 0 {
			equal(t, "output", step.wantStderr("must allow user namespaces").stdout.String(), "")
		} else if got := strings.TrimSpace(step.stdout.String()); got == own || got == "" {
			t.Errorf("network namespace %q, the test's is %q", got, own)
		}
	}
}
