package preflight

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

const cloudImages = `
/apis/tekton.dev/v1/tasks:
  items:
  - {kind: Task, metadata: {namespace: ci, name: ecr}, spec: {steps: [{image: 123456789012.dkr.ecr.eu-west-1.amazonaws.com/a, args: [x]}]}}
  - {kind: Task, metadata: {namespace: ci, name: template}, spec: {stepTemplate: {image: x.azurecr.io/a}, steps: [{name: a}]}}
  - {kind: Task, metadata: {namespace: ci, name: param}, spec: {params: [{name: r, default: gcr.io/p}], steps: [{image: $(params.r)/a}]}}
  - {kind: Task, metadata: {namespace: ci, name: template-command}, spec: {stepTemplate: {command: [a]}, steps: [{image: gcr.io/p/a}]}}
  - {kind: Task, metadata: {namespace: ci, name: sidecar}, spec: {steps: [{image: a}], sidecars: [{name: s, image: gcr.io/p/a}]}}
  - kind: Task
    metadata: {namespace: ci, name: fine}
    spec:
      steps: [{image: gcr.io/p/a, script: x}, {image: gcr.io/p/a, command: [a]}, {image: notgcr.io/a}, {image: public.ecr.aws/a}, {image: gcr.io}]
/apis/tekton.dev/v1beta1/stepactions:
  items:
  - {kind: StepAction, metadata: {namespace: ci, name: action}, spec: {image: europe-docker.pkg.dev/p/a}}
  - {kind: StepAction, metadata: {namespace: ci, name: fine}, spec: {image: europe-docker.pkg.dev/p/a, command: [a]}}
/apis/tekton.dev/v1/pipelines:
  items:
  - {kind: Pipeline, metadata: {namespace: ci, name: embedded}, spec: {tasks: [{name: a, taskSpec: {steps: [{image: gcr.io/p/a}]}}]}}
  - kind: Pipeline
    metadata: {namespace: ci, name: bundle}
    spec:
      params: [{name: r, default: us.gcr.io/p}]
      tasks:
      - {name: a, taskRef: {resolver: bundles, params: [{name: bundle, value: $(params.r)/b}]}}
      - {name: b, taskRef: {resolver: bundles, params: [{name: bundle, value: gcr.io/p/b}, {name: secret, value: s}]}}
/apis/tekton.dev/v1/taskruns:
  items:
  - kind: TaskRun
    metadata: {namespace: ci, name: remote}
    spec: {taskRef: {resolver: hub}}
    status: {completionTime: "2026-01-01T00:00:00Z", taskSpec: {steps: [{image: x.azurecr.io/a}]}}
`

func TestPreflightFindsLookupsThatCanNeedACloudIdentity(t *testing.T) {
	found := func(cluster string) map[string]string {
		report, byHost := check(t, cluster, Options{}), map[string]string{}
		for _, f := range report.Findings {
			if before, _, is := strings.Cut(f.Problem, " with its cloud identity"); is && f.Severity == Warning {
				words := strings.Fields(before)
				byHost[words[2]+" "+words[len(words)-1]] = strings.Join(f.Objects, ", ")
			}
		}
		return byHost
	}
	want := map[string]string{
		"look 123456789012.dkr.ecr.eu-west-1.amazonaws.com": "Task ci/ecr",
		"look europe-docker.pkg.dev":                        "StepAction ci/action",
		"look gcr.io":                                       "Pipeline ci/embedded, Task ci/param",
		"look x.azurecr.io":                                 "Task ci/template, TaskRun ci/remote (completed)",
		"fetch us.gcr.io":                                   "Pipeline ci/bundle",
	}
	require.Equal(t, found(cloudImages), want)

	component := deployments(millraceWorkload("volumes: [{name: docker-config, configMap: {name: c}}]")) +
		`/api/v1/namespaces/tekton-pipelines/configmaps/c: {data: {config.json: '{"credHelpers": {"gcr.io": "gcr", "us.gcr.io": "gcr"}}'}}`
	delete(want, "look gcr.io")
	delete(want, "fetch us.gcr.io")
	require.Equal(t, found(cloudImages+component), want)
}
