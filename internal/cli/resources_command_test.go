package cli

import (
	"fmt"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestResourcesCombinesTheRunsOfOnePipeline(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	const limits = `"requests":{"cpu":"2","memory":"1Gi"},"limits":{"cpu":"1","memory":"1Gi"}`
	for run, usage := range map[string]string{
		"ci-1":    `{"step":"go","memoryBytes":1006632960,"seconds":10,"cpuSeconds":1},{"step":"link","memoryBytes":67108864,"oomKilled":true}`,
		"ci-2":    `{"step":"go","memoryBytes":1,"seconds":10,"cpuSeconds":9,"throttledSeconds":5},{"step":"removed","memoryBytes":1}`,
		"ci-3":    `{"step":"go","memoryBytes":1,"seconds":10,"cpuSeconds":4.2,` + limits + `},{"step":"unnamed-2","memoryBytes":1,"seconds":1}`,
		"other-1": `{"step":"go","memoryBytes":9999999999}`,
	} {
		server.Apply("pipelineruns/team/"+run, ranAt(1, "True"), fmt.Sprintf(`{metadata: {uid: %s, generateName: %s},
  status: {pipelineSpec: {tasks: [{name: build}]}, childReferences: [{kind: TaskRun, name: %[1]s-build, pipelineTaskName: build}]}}`, run, run[:len(run)-1]))
		server.Apply("taskruns/team/"+run+"-build", ranAt(1, "True"), fmt.Sprintf(`{metadata: {
    labels: {tekton.dev/pipelineRun: %s, tekton.dev/pipelineTask: build}, ownerReferences: [{uid: %[1]s, controller: true}]},
  status: {annotations: {millrace.dev/step-usage: '[%s]'}, taskSpec: {steps: [{name: go}, {name: link}, {}]}}}`, run, usage))
	}
	for _, name := range []string{"ci", "ci-2"} {
		code, out, errOut := runCLI(t, nil, "resources", name)
		require.Equal(t, fmt.Sprint(code, errOut, "\n", out), `0
STEP                   PEAK MEMORY    REQUEST  LIMIT  MEAN CPU  REQUEST  LIMIT
build : go (3)         960Mi          1Gi      1Gi    420m      2        1      near its memory limit, throttled for 5s
build : link (1)       at least 64Mi  -        -      -         -        -      out of memory
build : unnamed-2 (1)  1Mi            -        -      0m        -        -

(N) is the number of measurements. A step without one is not listed.

Step "unnamed-2" of "build" has no name for taskRunSpecs to select. Set this in the step itself:
  computeResources: {requests: {cpu: 10m, memory: 48Mi}, limits: {memory: 48Mi}}

Add this below the PipelineRun's spec, indented to match. It overrides the steps' own values:

taskRunSpecs:
- pipelineTaskName: "build"
  stepSpecs:
  - name: "go"
    computeResources: {requests: {cpu: 420m, memory: 1312Mi}, limits: {cpu: 1, memory: 1312Mi}} # the CPU limit slows this step down
  - name: "link"
    computeResources: {requests: {memory: 128Mi}, limits: {memory: 128Mi}} # a guess: twice the memory at which it was killed
`)
	}
	_, report, _ := runCLI(t, nil, "resources", "ci", "-o", "yaml")
	require.Contains(t, report, "- computeResources:\n    limits:\n      cpu: 1\n      memory: 1312Mi\n", "  measurements: 3\n", "  step: go\n  task: build\n")
	_, out, _ := runCLI(t, nil, "describe", "ci-1")
	require.Contains(t, out, "build : link  at least 64Mi  -        -      -         -        -      out of memory\n")
	code, _, errOut := runCLI(t, nil, "resources", "typo")
	require.Contains(t, fmt.Sprint(code, errOut), "1", "no top-level pipeline named typo")
}

func TestResourcesListsTheTaskRunsOnce(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	storeRuns(server, 110) // too many for one label selector
	code, out, errOut := runCLI(t, nil, "resources", "ci", "--kubeconfig", kubeconfig)
	require.Contains(t, fmt.Sprint(code, errOut, out), "0STEP", "d : s (110)")
	require.Equal(t, len(server.TakeRequests()), 5) // the PipelineRuns, two pages of TaskRuns, the latest PipelineRun, and the LimitRanges
}
