package webhook

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
)

// admitYAML converts, defaults and validates an object as the API server would. It
// returns "rejected: ", "warned: " or "stored: ", followed by the message or the object.
func admitYAML(t *testing.T, document string) string {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(document))
	if err == nil {
		raw, err = convertOne(raw, crds.APIVersion)
	}
	if err != nil {
		t.Fatal(err)
	}
	var meta metav1.TypeMeta
	decode(t, string(raw), &meta)
	h := NewHandler(Config{Options: func() validation.Options { return validation.Options{Resolver: func(string) bool { return false }} }})
	object := string(raw)
	for _, path := range []string{PathDefault, PathValidate} {
		switch r := ask(t, h, path, review{kind: meta.Kind, object: object}); {
		case !r.Allowed:
			return "rejected: " + r.Result.Message
		case len(r.Warnings) > 0:
			return "warned: " + strings.Join(r.Warnings, "\n")
		case len(r.Patch) > 0:
			object = apply(t, object, r.Patch)
		}
	}
	return "stored: " + object
}

func TestScenarios(t *testing.T) {
	for _, c := range []struct{ file, verdict, want string }{
		{"cpu-fraction", "stored", `"cpu":"100m"`},
		{"empty-value", "stored", `"value":""`},
		{"false-warning", "stored", ""},
		{"object-param-key-from-pipeline-task", "stored", ""},
		{"resolver-cluster-warning", "stored", ""},
		{"resolver-context", "stored", ""},
		{"cycle-unnamed", "rejected", "clone-repository after deploy-to-staging, deploy-to-staging after build-container"},
		{"v1beta1-misspelt", "rejected", `spec.pipelineSpec.tasks[0].wehn: Forbidden: unknown field "wehn"`}, //nolint:misspell // the typo is the input
	} {
		raw, err := os.ReadFile("testdata/scenarios/" + c.file + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		for document := range strings.SplitSeq(string(raw), "\n---\n") {
			if got := admitYAML(t, document); !strings.HasPrefix(got, c.verdict) || !strings.Contains(got, c.want) {
				t.Errorf("%s: got %s\nwant %s with %s", c.file, got, c.verdict, c.want)
			}
		}
	}
}

func TestInputAsTyped(t *testing.T) {
	for _, c := range []struct{ task, step, verdict, want string }{
		{"timeout: 1d", "", "rejected", `tasks[0].timeout: Invalid value: "1d": not a duration: use the units h, m or s, for example "24h"`},
		{"", "timeout: 60", "rejected", "steps[0].timeout: Invalid value: 60: not a duration"},
		{"", "resources: {limits: {memory: 1GB}}", "rejected", `limits.memory: Invalid value: "1GB": not a quantity: use a number with an optional suffix, for example "1Gi"`},
		{"", "env: [{name: PORT, value: 80}]", "rejected", "env[0].value: Invalid value: 80: must be a string: put the value in quotes"},
		{"runafter: []", "", "rejected", `unknown field "runafter"`},
		{"", "securityContext: {runAsNonroot: true}", "rejected", `unknown field "runAsNonroot"`},
		{"conditions: [{conditionRef: on-main}]", "", "rejected", `unknown field "conditions"`},
		{"", "tty: true", "warned", "has no effect"},
		{"when: null", "args: [a, null]", "stored", `"args":["a",""]`},
		{"", "resources: {limits: {example.com/x: 1.5}}", "stored", `"example.com/x":"1500m"`},
		{"params: [{name: p, value: {any: key}}, {name: q, value: 5}]", "", "stored", `"value":5`},
	} {
		got := admitYAML(t, "{apiVersion: tekton.dev/v1beta1, kind: Pipeline, metadata: {name: p}, spec: {tasks: [{name: t, taskSpec: {steps: [{image: i, "+c.step+"}]}, "+c.task+"}]}}")
		if !strings.HasPrefix(got, c.verdict) || !strings.Contains(got, c.want) {
			t.Errorf("got %s\nwant %s with %s", got, c.verdict, c.want)
		}
	}
}

func TestResultTextIsNotValidatedAsAVariable(t *testing.T) {
	for literals, want := range map[string]string{`{"/taskSpec/steps/s/args/#0":[0,1,10]}`: "stored", "{}": "rejected"} {
		got := admitYAML(t, "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r, annotations: {millrace.dev/literals: '"+literals+
			"'}}, spec: {taskSpec: {steps: [{name: s, image: i, args: [$(params.x)]}]}}}")
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", literals, got, want)
		}
	}
}

func TestNewTaskRunGetsTaskLabelAndRelease(t *testing.T) {
	run := crds.TaskRun{Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "build"}}}
	defaultTaskRun(defaulting.Defaults{Release: "abc1234"}, &run)
	if run.Labels[crds.LabelTask] != "build" || run.Annotations[crds.AnnotationRelease] != "abc1234" {
		t.Errorf("labels %v, annotations %v", run.Labels, run.Annotations)
	}
}

func TestNewPipelineRunGetsPipelineLabel(t *testing.T) {
	for _, c := range []struct{ metadata, spec, want string }{
		{`"name": "run"`, `"pipelineRef": {"name": "release"}`, "release"},
		{`"name": "run"`, `"pipelineSpec": {}`, "run"},
		{`"generateName": "nightly-"`, `"pipelineSpec": {}`, "nightly"},
		{`"name": "run", "labels": {"tekton.dev/pipeline": "mine"}`, `"pipelineRef": {"name": "release"}`, "mine"},
		{`"name": "run"`, `"pipelineRef": {"resolver": "git"}`, ""},
		{`"name": "run"`, `"pipelineRef": {"name": "$(params.name)"}`, ""},
		{`"name": "run"`, `"pipelineSpec": {}, "managedBy": "example.com/other"`, ""},
	} {
		var run crds.PipelineRun
		if err := json.Unmarshal([]byte(`{"metadata": {`+c.metadata+`}, "spec": {`+c.spec+`}}`), &run); err != nil {
			t.Fatal(err)
		}
		defaultPipelineRun(defaulting.Defaults{}, &run)
		if got, labelled := run.Labels[crds.LabelPipeline]; got != c.want || labelled != (c.want != "") {
			t.Errorf("%s, %s: labels %v, want the Pipeline %q", c.metadata, c.spec, run.Labels, c.want)
		}
	}
}
