package status

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
)

// reportedResults returns the results of the task and of its first step, given each
// step's termination message.
func reportedResults(t *testing.T, spec string, messages ...string) (ofTask, ofStep string) {
	t.Helper()
	task := fixture.TaskRun(t, spec).Spec.TaskSpec
	pod := podWithMessages(task, messages...)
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

func podWithMessages(task *crds.TaskSpec, messages ...string) *corev1.Pod {
	pod := &corev1.Pod{}
	for i, message := range messages {
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{Name: layout.StepContainer(task.Steps[i], i)})
		pod.Status.ContainerStatuses = append(pod.Status.ContainerStatuses, corev1.ContainerStatus{
			Name: pod.Spec.Containers[i].Name, State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: message}},
		})
	}
	return pod
}

const threeSteps = `
taskSpec:
  results: [{name: a}, {name: r}, {name: z}]
  steps: [{image: x, script: x}, {image: x, script: x}, {image: x, script: x}]`

func TestOutdatedResultHasNoValueUntilItIsReportedAgain(t *testing.T) {
	const (
		first    = `[{"key":"a","value":"1","type":1},{"key":"r","value":"old","type":1}]`
		outdated = `[{"key":"Outdated","value":"r","type":3}]`
	)
	for last, want := range map[string]string{"": "a=1", `[{"key":"r","value":"new","type":1}]`: "a=1 r=new"} {
		if got, _ := reportedResults(t, threeSteps, first, outdated, last); got != want {
			t.Errorf("with the last message %q: got %q, want %q", last, got, want)
		}
	}
}

// The kubelet truncates a message that the entrypoint has accepted, if a webhook injects a container.
func TestTruncatedResultFailsTheRunUnlessALaterStepReplacesIt(t *testing.T) {
	const (
		a, r, z   = `{"key":"a","value":"1","type":1}`, `{"key":"r","value":"2","type":1}`, `{"key":"z","value":"3","type":1}`
		truncated = `[{"key":"r","value":"xxx`
	)
	task := fixture.TaskRun(t, threeSteps).Spec.TaskSpec
	for name, c := range map[string]struct{ before, after, want string }{
		"replaced":                   {before: a, after: r + "," + z, want: "a r z"},
		"only reported before":       {before: a + "," + r, after: z, want: `a z result "r"`},
		"another may be overwritten": {before: z, after: r, want: `r result "z"`},
	} {
		status, failed := WithResults(crds.TaskRunStatus{TaskSpec: task}, podWithMessages(task, "["+c.before+"]", truncated, "["+c.after+"]"), nil)
		var got []string
		for _, result := range status.Results {
			got = append(got, result.Name)
		}
		if failed != nil && failed.Reason == crds.TaskRunReasonResultLargerThanAllowedLimit {
			got = append(got, strings.Fields(failed.Message)[:2]...)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got the results and the failure %q, want %q", name, got, c.want)
		}
	}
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

func TestOnlyALostTaskResultFailsTheRun(t *testing.T) {
	spec := fixture.TaskRun(t, `
taskSpec:
  results: [{name: own}, {name: copy, value: $(steps.b.results.token)}]
  steps: [{name: a, image: x, script: x, results: [{name: token}]}, {name: b, image: x, script: x, results: [{name: token}]}]`).Spec.TaskSpec
	const cut = `{"key":"token","value":"xx`
	for _, c := range []struct{ container, message, want string }{
		{"step-a", "[" + cut, ""}, {"step-b", "[" + cut, "token"},
		{"step-a", `[{"key":"own","value":"1","type":1},` + cut, "own"}, {"step-a", "tknz:AA", "own"},
	} {
		lost, _ := possiblyTruncatedResults(c.message, spec, c.container, rawResults{})
		if got := strings.Join(lost, " "); got != c.want {
			t.Errorf("%s with the message %s: lost %q, want %q", c.container, c.message, got, c.want)
		}
	}
	for container, fails := range map[string]bool{"step-a": false, "step-b": true} {
		raw := readResults(&corev1.Pod{}, []byte(`{"step":"`+container+`","name":"token","size":9000}`))
		if failed := parseTaskResults(spec, raw).asFailure("4096"); (failed != nil) != fails {
			t.Errorf("a large result of %s in the sidecar's log: got the failure %v", container, failed)
		}
	}
}

func TestResultWithANumberIsToldToQuoteIt(t *testing.T) {
	for _, c := range []struct {
		kind       crds.ParamType
		text, want string
	}{
		{crds.ParamTypeArray, `[1,2,3]`, `the elements of an array must be strings, but element 0 is the number 1; put it in quotes: "1"`},
		{crds.ParamTypeObject, `{"state":"ok","count":0}`, `the values of an object must be strings, but "count" is the number 0; put it in quotes: "0"`},
		{crds.ParamTypeArray, `["a", true]`, `element 1 is the boolean true; put it in quotes: "true"`},
		{crds.ParamTypeArray, `[[]]`, `element 0 is an array; encode it as a string`},
		{crds.ParamTypeArray, `[1,`, `different type "string"`},
	} {
		var parsed parsedTaskResults
		parsed.addResult(crds.TaskResult{Name: "r", Type: c.kind}, c.text)
		if got := parsed.asFailure(""); got.Reason != crds.TaskRunReasonFailedValidation || !strings.HasSuffix(got.Message, c.want) {
			t.Errorf("%s: got %v, want a message that ends with %s", c.text, got, c.want)
		}
	}
}
