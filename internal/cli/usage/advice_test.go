package usage

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
)

// adviceFor returns the advice for one step, which has used almost nothing under a CPU limit of 200m.
func adviceFor(t *testing.T, exitCode, more, specs, limits string) string {
	t.Helper()
	run, a := &crds.TaskRun{}, Adviser{LimitRanges: []*corev1.LimitRange{{}}}
	require.NoError(t, yaml.UnmarshalStrict([]byte(`{completionTime: "2000-01-01T00:00:00Z", taskSpec: {steps: [{name: s}]},
  steps: [{name: s, terminated: {exitCode: `+exitCode+`}}],
  annotations: {millrace.dev/step-usage: '[{"step":"s","memoryBytes":1,"seconds":1,"limits":{"cpu":"200m"}`+more+`}]'}}`), &run.Status))
	require.NoError(t, yaml.UnmarshalStrict([]byte("["+specs+"]"), &a.Specs))
	require.NoError(t, yaml.UnmarshalStrict([]byte("["+limits+"]"), &a.LimitRanges[0].Spec.Limits))
	return strings.Join(a.Advice(Histories("build", []*crds.TaskRun{run})), "\n")
}

func TestAdviceRespectsLimitRanges(t *testing.T) {
	for _, c := range []struct{ limits, want string }{
		{`{type: Container, min: {cpu: 50m, memory: 64Mi}}`, "{requests: {cpu: 50m, memory: 64Mi}, limits: {cpu: 200m, memory: 64Mi}} # raised"},
		{`{type: Container, maxLimitRequestRatio: {cpu: "4", memory: "2"}}`, "{requests: {cpu: 50m, memory: 48Mi}, limits: {cpu: 200m, memory: 48Mi}}"},
		{`{type: Container, maxLimitRequestRatio: {cpu: "3"}}`, "{requests: {cpu: 67m,"},
		{`{type: Container, max: {cpu: 100m, memory: 32Mi}}`, "limits: {cpu: 100m, memory: 32Mi}} # it needs 48Mi"},
		{`{type: Pod, min: {memory: 1Gi}}`, `A LimitRange for pods may reject "build", whose steps get a memory request of 48Mi`},
	} {
		require.Contains(t, adviceFor(t, "0", "", "", c.limits), c.want)
	}
}

func TestStepThatNeverSucceededGetsAdviceOnlyIfItRanOutOfMemory(t *testing.T) {
	require.Equal(t, adviceFor(t, "1", "", "", ""), `
Step "s" of "build" has never succeeded, so it may need more than it has used. Fix it, and ask again.`)
	require.Contains(t, adviceFor(t, "137", `,"oomKilled":true`, "", ""), "memory: 16Mi}} # a guess")
}

func TestAdviceIncludesTheRunsOwnSpecs(t *testing.T) {
	require.Contains(t, adviceFor(t, "0", "", `{pipelineTaskName: push, serviceAccountName: ci}, {pipelineTaskName: build, timeout: 5m,
  podTemplate: {nodeSelector: {a: b}}, stepSpecs: [{name: s, computeResources: {limits: {memory: 1Gi, ephemeral-storage: 2Gi}}}]}`, ""), "Replace", `
taskRunSpecs:
- pipelineTaskName: "build"
  podTemplate: {"nodeSelector":{"a":"b"}}
  timeout: "5m0s"
  stepSpecs:
  - name: "s"
    computeResources: {requests: {cpu: 10m, memory: 48Mi}, limits: {cpu: 200m, ephemeral-storage: 2Gi, memory: 48Mi}}
- pipelineTaskName: "push"
  serviceAccountName: "ci"`)
	total := adviceFor(t, "0", "", `{pipelineTaskName: build, computeResources: {limits: {memory: 1Gi}}}`, "")
	require.Equal(t, strings.Contains(total, "stepSpecs"), false) // admission rejects both together
}
