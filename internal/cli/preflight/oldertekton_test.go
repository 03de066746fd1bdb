package preflight

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

const changedDefinitions = `
/apis/tekton.dev/v1/tasks:
  items:
  - {kind: Task, metadata: {namespace: shared, name: scan}, spec: {steps: [{ref: {name: scan}}]}}
  - {kind: Task, metadata: {namespace: shared, name: plain}, spec: {steps: [{image: i, script: exit}]}}
  - kind: Task
    metadata: {namespace: a, name: whole}
    spec: {steps: [&write {name: w, image: i, script: exit, results: [{name: r}]}, {image: i, command: [$(steps.w.results.r)]}]}
  - kind: Task
    metadata: {namespace: a, name: guard}
    spec: {steps: [*write, {image: i, script: exit, when: [{input: $(steps.w.results.r), operator: in, values: [x]}]}]}
  - kind: Task
    metadata: {namespace: a, name: parts}
    spec: {steps: [*write, {image: i, command: ['$(steps.w.results.r[0])', $(steps.w.results.r.key)]}]}
/apis/tekton.dev/v1/pipelines:
  items:
  - kind: Pipeline
    metadata: {namespace: a, name: scans}
    spec: {tasks: [{name: a, taskRef: &scan {resolver: cluster, params: [{name: name, value: scan}, {name: namespace, value: shared}]}}]}
  - kind: Pipeline
    metadata: {namespace: a, name: plain}
    spec: {tasks: [{name: a, taskRef: {resolver: cluster, params: [{name: name, value: plain}, {name: namespace, value: shared}]}}]}
  - kind: Pipeline
    metadata: {namespace: a, name: named}
    spec: {tasks: [{name: a, taskRef: {name: t}, matrix: {include: [{name: web, params: [{name: p, value: x}]}]}}]}
  - kind: Pipeline
    metadata: {namespace: a, name: unnamed}
    spec: {tasks: [{name: a, taskRef: {name: t}, matrix: {include: [{params: [{name: p, value: x}]}]}}]}
  - kind: Pipeline
    metadata: {namespace: a, name: custom}
    spec: {tasks: [{name: a, taskSpec: {apiVersion: example.dev/v1, kind: Wait, spec: {steps: [{args: 1}], matrix: {include: x}}}}]}
/apis/tekton.dev/v1/taskruns:
  items:
  - {kind: TaskRun, metadata: {namespace: shared, name: own}, spec: {taskRef: *scan}}
  - {kind: TaskRun, metadata: {namespace: a, name: other}, spec: {taskRef: *scan}}
`

func TestAnOlderTektonGetsTheDefinitionsWhoseValuesChange(t *testing.T) {
	const sinceV120 = "Pipeline a/scans, TaskRun a/other | Task a/guard, Task a/whole"
	for release, want := range map[string]string{
		"v1.20.0": "", "v1.19.3": sinceV120, "v1.18.2": "Pipeline a/named | " + sinceV120, "devel": "Pipeline a/named | " + sinceV120,
	} {
		var got []string
		for _, f := range check(t, deployments(tektonWorkload(defaultNamespace, release, 1, ""))+changedDefinitions, Options{}).Findings {
			if strings.HasPrefix(f.Problem, "as in Tekton ") {
				got = append(got, strings.Join(f.Objects, ", "))
			}
		}
		require.Equal(t, release+": "+strings.Join(got, " | "), release+": "+want)
	}
}
