package status

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/layout"
	"millrace/test/util/fixture"
)

// reportedResults returns the results of the task and of its first step, given each
// step's termination message.
func reportedResults(t *testing.T, spec string, messages ...string) (ofTask, ofStep string) {
	t.Helper()
	pod, task := &corev1.Pod{}, fixture.TaskRun(t, spec).Spec.TaskSpec
	for i, message := range messages {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: layout.StepContainer(task.Steps[i], i)})
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: pod.Spec.Containers[i].Name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}},
		})
	}
	list := func(results []crds.TaskRunResult) string {
		pairs := make([]string, 0, len(results))
		for _, result := range results {
			pairs = append(pairs, result.Name+"="+result.Value.StringVal)
		}
		return strings.Join(pairs, " ")
	}
	found := readResults(pod, nil)
	return list(parseTaskResults(task, found).results), list(found.addToStepStates(task, stepStates(pod, nil))[0].Results)
}

func TestResultsAreOrderedByStepAndName(t *testing.T) {
	ofTask, ofStep := reportedResults(t, `
taskSpec:
  results:
  - {name: a}
  - {name: b, value: $(steps.one.results.q)}
  - {name: c, value: $(steps.one.results.p)}
  - {name: url}
  - {name: commit}
  steps:
  - {name: one, image: x, script: x, results: [{name: q}, {name: p}]}
  - {name: two, image: x, script: x}`,
		`[{"key":"url","value":"1","type":1},{"key":"commit","value":"2","type":1},{"key":"q","value":"3","type":4},{"key":"p","value":"4","type":4}]`,
		`[{"key":"a","value":"5","type":1},{"key":"commit","value":"6","type":1}]`)
	if ofTask != "commit=6 url=1 c=4 b=3 a=5" || ofStep != "p=4 q=3" {
		t.Errorf("task results %q, step results %q", ofTask, ofStep)
	}
}

func TestResultDeclaredTwiceIsReportedOnce(t *testing.T) {
	const spec = `
taskSpec:
  results: [{name: replicas}, {name: replicas}]
  steps: [{name: count, image: x, script: x, results: [{name: shard}, {name: shard}]}]`
	ofTask, ofStep := reportedResults(t, spec, `[{"key":"replicas","value":"3","type":1},{"key":"shard","value":"7","type":4}]`)
	if ofTask != "replicas=3" || ofStep != "shard=7" {
		t.Errorf("task results %q, step results %q", ofTask, ofStep)
	}
}

func TestJSONLikeResultsAreParsedByDeclaredType(t *testing.T) {
	for _, c := range []struct{ declared, text, want string }{
		{"", "\"q\"\n", `"q"`},
		{"", "null", `""`},
		{"", "007", `"007"`},
		{"", "1.50\n", `"1.50\n"`},
		{"", `{"n":1}`, `"{\"n\":1}"`},
		{"", `{"k":null}`, `{"k":""}`},
		{"", `["a"]`, `["a"]`},
		{"", ` ["a"]`, `" [\"a\"]"`},
		{"string", `"q"`, `"\"q\""`},
		{"array", "\n [\"a\"]\n", `["a"]`},
		{"array", "null\n", `""`},
	} {
		got, err := parseResultValue(crds.ParamType(c.declared), c.text).MarshalJSON()
		if err != nil || string(got) != c.want {
			t.Errorf("%q with type %q: got %s, %v; want %s", c.text, c.declared, got, err, c.want)
		}
	}
}
