//go:build e2e

package operate

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
)

// walkTask is the spec of every generated task. It logs what it sees to the run's ledger on the node, waits until the walk has made
// enough transitions, and fails its first attempts. COUNT, ACTION and SIDECARS vary.
const walkTask = `{
  params: [{name: ledger}, {name: id}, {name: input}, {name: previous}, {name: failures}, {name: until}],
  workspaces: [{name: files}], results: [{name: out}], sidecars: [SIDECARS],
  volumes: [{name: node, hostPath: {path: /tmp/hostpath_pv}}],
  steps: [ACTION {
    name: work, image: busybox, workingDir: /again, command: [sh, -ec],
    volumeMounts: [{name: node, mountPath: /node}, {name: $(workspaces.files.volume), mountPath: /again}],
    args: ['touch /node/$(params.ledger) $(params.id) $(params.previous); n=$(grep -c "^$(params.id) " /node/$(params.ledger) || true);
      echo "$(params.id) attempt=COUNT input=$(params.input) own=$(cat $(params.id)) previous=$(cat $(params.previous))" >>/node/$(params.ledger);
      printf x >>$(workspaces.files.path)/$(params.id);
      until [ -e /node/$(params.until) ]; do sleep 1; done;
      [ $n -ge $(params.failures) ];
      printf %s $(params.input)+$(params.id) >$(results.out.path)']}]}`

func fromResolver(kind, name string) string {
	return "{resolver: cluster, params: [{name: kind, value: " + kind + "}, {name: name, value: " + name + "}, {name: namespace, value: team-a}]}"
}

// taskVariant fills in walkTask. A referenced task counts its attempts in the ledger, because Tekton gives it the retry count 0.
func taskVariant(variant string, embedded bool) string {
	parts := map[string]string{"COUNT": "$n"}
	if embedded {
		parts["COUNT"] = "$(context.task.retry-count)"
	}
	switch variant {
	case "sidecar":
		parts["SIDECARS"] = `{name: side, image: busybox, command: [sh, -c, "trap exit TERM; sleep 9999 & wait"]}`
	case "action":
		parts["ACTION"] = "{name: first, ref: " + fromResolver("stepaction", "nothing") + "},"
	case "own-action":
		parts["ACTION"] = "{name: first, ref: {name: own}},"
	case "artifact":
		parts["ACTION"] = `{name: first, image: busybox, command: [sh, -c, 'echo "$0" >$(step.artifacts.path)'],
  args: ['{"outputs": [{"name": "o", "subject": true, "buildOutput": true, "values": [{"uri": "u"}]}]}']},`
	}
	return strings.NewReplacer("COUNT", parts["COUNT"], "SIDECARS", parts["SIDECARS"], "ACTION", parts["ACTION"]).Replace(walkTask)
}

// walkDefinitions returns the Tasks, StepActions and settings of a namespace. With the newest Tekton, the StepAction "own" is v1,
// and fails unless it is that of team-a, from which the cluster resolver takes every Task.
func walkDefinitions(namespace string, newest bool) string {
	var text strings.Builder
	const action = "---\n{apiVersion: tekton.dev/%s, kind: StepAction, metadata: {name: %s}, spec: {image: busybox, command: ['%t']}}\n"
	fmt.Fprintf(&text, action, "v1beta1", "nothing", true)
	if newest {
		fmt.Fprintf(&text, action, "v1", "own", namespace == "team-a")
	} else {
		fmt.Fprintf(&text, action, "v1alpha1", "own", true)
	}
	text.WriteString(`---
{apiVersion: v1, kind: ConfigMap, data: {enable-artifacts: "true"},
  metadata: {name: tekton-feature-flags, labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}}}
`)
	for _, variant := range []string{"plain", "sidecar", "action", "own-action"} {
		fmt.Fprintf(&text, "---\n{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: %s}, spec: %s}\n", variant, taskVariant(variant, false))
	}
	return text.String()
}

// A generatedRun is a run with the values that either engine gives for it.
type generatedRun struct {
	namespace, name, yaml string
	pipeline, autoCleanup bool
	until                 int // the number of transitions after which the run can complete

	ledger []string
	result string
}

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// pickTask returns the field of a pipeline task or TaskRun that selects a variant of walkTask.
func pickTask(random *rand.Rand) string {
	switch variant := pick(random, "plain", "plain", "sidecar", "action", "own-action", "artifact"); variant {
	case "own-action":
		return "taskRef: " + fromResolver("task", variant)
	case "artifact": // Tekton applies a namespace's feature flags only to runs, and would reject this as a Task
		return "taskSpec: " + taskVariant(variant, true)
	default:
		return pick(random, "taskSpec: "+taskVariant(variant, true), "taskRef: {name: "+variant+"}", "taskRef: "+fromResolver("task", variant))
	}
}

// generateRun returns a run in which one task waits for the file UNTIL among the ledgers.
func (w *walk) generateRun(name string, pipeline bool, until int) *generatedRun {
	random, dir := w.random, w.ledgers
	r := &generatedRun{namespace: pick(random, "team-a", "team-b", "team-b"), name: name, pipeline: pipeline, until: until, result: name}
	count := 1
	if pipeline {
		count, r.autoCleanup = pick(random, 2, 2, 3), pick(random, true, false)
	}
	var tasks []string
	input, previous, previousFile, waiting := name, "none", "", random.IntN(max(count-1, 1))
	for i := range count {
		task, failures := "t"+strconv.Itoa(i), pick(random, 0, 0, 0, 1)
		gate := 0
		if i == waiting {
			gate, failures = until, pick(random, 0, 1)
		}
		params := fmt.Sprintf("{name: ledger, value: %s/%s}, {name: input, value: %s}, {name: previous, value: %s}, {name: failures, value: '%d'}, "+
			"{name: until, value: %[1]s/%[6]d}", dir, name, input, previous, failures, gate)
		ids, fields := []string{task}, fmt.Sprintf("params: [{name: id, value: %s}, %s]", task, params)
		if i > 0 && random.IntN(3) == 0 {
			matrix := pick(random, "params: [{name: id, value: [%sa, %[1]sb]}]",
				"include: [{name: web, params: [{name: id, value: %sa}]}, {name: api, params: [{name: id, value: %[1]sb}]}]")
			ids, fields = []string{task + "a", task + "b"}, fmt.Sprintf("matrix: {"+matrix+"}, params: [%[2]s]", task, params)
		}
		fields += fmt.Sprintf(", retries: %d, ", failures) + pickTask(random)
		if i > 0 {
			fields += fmt.Sprintf(", runAfter: [t%d]", i-1)
		}
		if pipeline {
			fields = "{name: " + task + ", workspaces: [{name: files}], " + fields + "}"
		}
		tasks = append(tasks, fields)
		for _, id := range ids {
			for n := range failures + 1 {
				r.ledger = append(r.ledger, fmt.Sprintf("%s attempt=%d input=%s own=%s previous=%s", id, n, r.result, strings.Repeat("x", n), previousFile))
			}
		}
		if previous, previousFile = ids[0], strings.Repeat("x", failures+1); len(ids) == 1 {
			input, r.result = "$(tasks."+task+".results.out)", r.result+"+"+task
		}
	}
	kind, spec := "TaskRun", tasks[0]
	options := []string{"", "millrace.dev/mask-secrets: 'true'", "millrace.dev/concurrency-group: " + name} // none changes a value
	if pipeline {
		kind, options = "PipelineRun", append(options, "millrace.dev/prestart: 'true'", "millrace.dev/max-parallel: '1'")
		spec = "pipelineSpec: {workspaces: [{name: files}], results: [{name: out, value: " + input + "}], tasks: [" + strings.Join(tasks, ", ") + "]}"
	}
	r.yaml = fmt.Sprintf(`---
{apiVersion: tekton.dev/v1, kind: %s, metadata: {name: %s, annotations: {tekton.dev/auto-cleanup-pvc: '%t', %s}}, spec: {%s, workspaces: [
  {name: files, volumeClaimTemplate: {metadata: {name: %[2]s}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}}}]}}`,
		kind, name, r.autoCleanup, pick(random, options...), spec)
	return r
}

// keepsPVC reports whether the run's PVC stays until the run is deleted.
func (r *generatedRun) keepsPVC(coschedule string) bool {
	return !r.pipeline || coschedule == "disabled" || coschedule == "workspaces" && !r.autoCleanup
}
