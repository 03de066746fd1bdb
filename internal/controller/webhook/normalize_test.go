package webhook

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/validation"
	"millrace/test/util/require"
)

// admitYAML converts, defaults and validates an object as the API server would. It
// returns "rejected: ", "warned: " or "stored: ", followed by the messages and the object.
func admitYAML(t *testing.T, document string) string {
	t.Helper()
	return admitReview(t, document, review{})
}

// admitReview converts, defaults and validates a YAML document, using the operation, options and old object given in r.
func admitReview(t *testing.T, document string, r review) string {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(document))
	require.NoError(t, err)
	var meta metav1.TypeMeta
	decode(t, string(raw), &meta)
	if raw, err = new(conversion.Memo).Convert(raw, crds.APIVersion); err != nil {
		t.Fatal(err)
	}
	r.kind, r.requestVersion, r.object = meta.Kind, meta.GroupVersionKind().Version, string(raw)
	h := NewHandler(Config{Options: func() validation.Options {
		return validation.Options{Resolver: func(name string) bool { return name == "bundles" }}
	}})
	var warnings []string
	for _, path := range []string{PathDefault, PathValidate} {
		answer := admit(t, h, path, r)
		if !answer.Allowed {
			return "rejected: " + answer.Result.Message
		}
		if warnings = append(warnings, answer.Warnings...); len(answer.Patch) > 0 {
			r.object = apply(t, r.object, answer.Patch)
		}
	}
	var object any
	decode(t, r.object, &object) // Decoding and re-encoding sorts the JSON keys.
	if len(warnings) > 0 {
		return "warned: " + strings.Join(warnings, "\n") + "\n" + string(mustMarshal(object))
	}
	return "stored: " + string(mustMarshal(object))
}

func TestFieldValidationModeDecidesIfUnknownOrWrongCaseFieldsAreRejected(t *testing.T) {
	raw, err := os.ReadFile("testdata/fields.yaml")
	require.NoError(t, err)
	var cases []struct {
		Kind, Verdicts, Tekton, Want, Gone string
		Beta                               bool
		Spec                               json.RawMessage
	}
	if err := yaml.UnmarshalStrict(raw, &cases); err != nil || len(cases) == 0 {
		t.Fatalf("%d cases: %v", len(cases), err)
	}
	for _, c := range cases {
		version := crds.APIVersion
		if c.Beta {
			version = conversion.V1Beta1
		}
		document := fmt.Sprintf(`{"apiVersion": %q, "kind": %q, "metadata": {"name": "x"}, "spec": %s}`, version, c.Kind, c.Spec)
		lax := admitYAML(t, document)
		strict := admitReview(t, document, review{fieldValidation: metav1.FieldValidationStrict})
		wantLax, wantStrict, _ := strings.Cut(c.Verdicts, " ")
		if !strings.HasPrefix(lax, wantLax) || !strings.HasPrefix(strict, wantStrict) || !strings.Contains(lax, c.Want) {
			t.Errorf("%s\nlax: %s\nstrict: %s\nwant %s with %s", document, lax, strict, c.Verdicts, c.Want)
		}
		if stored := lax[strings.LastIndex(lax, "\n")+1:]; c.Gone != "" && strings.Contains(stored, c.Gone) {
			t.Errorf("%s is still in %s", c.Gone, stored)
		}
	}
}

// completedRun returns a completed PipelineRun with the given version, metadata and taskSpec.
func completedRun(version, metadata, taskSpec string) string {
	return fmt.Sprintf(`{"apiVersion":"tekton.dev/%s","kind":"PipelineRun","metadata":{"name":"r"%s},`+
		`"spec":{"pipelineSpec":{"tasks":[{"name":"a","taskSpec":%s}]},"timeouts":{"pipeline":"1h0m0s"}},`+
		`"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`, version, metadata, taskSpec)
}

func TestGoClientCanLabelACompletedRun(t *testing.T) {
	const stored = `{"steps":[{"image":"i"}]}`
	for version, resources := range map[string]string{"v1": "computeResources", "v1beta1": "resources"} {
		sent := completedRun(version, `,"labels":{"a":"b"}`, `{"metadata":{},"spec":null,"steps":[{"image":"i","name":"","`+resources+`":{}}]}`)
		update := review{operation: "UPDATE", old: strings.TrimPrefix(admitYAML(t, completedRun("v1", "", stored)), "stored: ")}
		sent = strings.Replace(sent, `"timeouts"`, map[string]string{"v1": `"taskRunTemplate":{"serviceAccountName":"default"}`,
			"v1beta1": `"serviceAccountName":"default"`}[version]+`,"timeouts"`, 1)
		if got := admitReview(t, sent, update); !strings.HasPrefix(got, "stored") ||
			!strings.Contains(got, `"taskSpec":`+stored) || !strings.Contains(got, `"a":"b"`) {
			t.Errorf("%s: got %s, want the label and an unchanged spec", version, got)
		}
		if got := admitReview(t, strings.Replace(sent, `"i"`, `"other"`, 1), update); !strings.Contains(got, "the run has completed") {
			t.Errorf("%s with another image: got %s", version, got)
		}
	}
}

func TestUpdateKeepsUnknownFieldsThatAreAlreadyStored(t *testing.T) {
	const run = `{"apiVersion":"tekton.dev/v1","kind":"TaskRun","metadata":{"name":"r"},` +
		`"spec":{%s"taskSpec":{"steps":[{"image":"i","hue":1,"workingdir":"/w"}]}},"status":{"startTime":"2026-01-01T00:00:00Z"}}`
	update := review{operation: "UPDATE", old: fmt.Sprintf(run, ""), fieldValidation: metav1.FieldValidationStrict}
	got := admitReview(t, fmt.Sprintf(run, `"status":"TaskRunCancelled",`), update)
	if !strings.HasPrefix(got, "warned: spec.taskSpec.steps[0].hue: already present") || !strings.Contains(got, `{"hue":1,"image":"i","workingDir":"/w"}`) {
		t.Errorf("cancel: got %s", got)
	}
	if got := admitReview(t, fmt.Sprintf(run, `"Status":"TaskRunCancelled",`), update); !strings.Contains(got,
		`spec.Status: Forbidden: unknown field "Status": did you mean "status"?`) {
		t.Errorf("a new typo: got %s", got)
	}
}

func TestUpdateKeepsObsoleteV1beta1FieldsThatAreAlreadyStored(t *testing.T) {
	for _, c := range []struct{ version, kind, spec, edit string }{
		{"v1beta1", "TaskRun", `"taskRef":{"name":"t","bundle":"registry.test/b"},"resources":{"inputs":[{"name":"src"}]}`, `"status":"TaskRunCancelled"`},
		{"v1beta1", "Task", `"resources":{"inputs":[{"name":"src"}]},"steps":[{"image":"i"}]`, `"description":"new"`},
		{"v1beta1", "Pipeline", `"tasks":[{"name":"a","taskRef":{"name":"t"},"resources":{"inputs":[{"name":"src","from":["b"]}]}}]`, `"description":"new"`},
	} {
		object := func(spec string) string {
			return fmt.Sprintf(`{"apiVersion":"tekton.dev/%s","kind":%q,"metadata":{"name":"x"},"spec":{%s}}`, c.version, c.kind, spec)
		}
		old, err := new(conversion.Memo).Convert([]byte(object(c.spec)), crds.APIVersion)
		require.NoError(t, err)
		got := admitReview(t, object(c.spec+","+c.edit), review{operation: "UPDATE", old: string(old), fieldValidation: metav1.FieldValidationStrict})
		if !strings.HasPrefix(got, "warned") || !strings.Contains(got, c.edit) {
			t.Errorf("%s: got %s, want a warning and %s", c.spec, got, c.edit)
		}
	}
}

func TestValidSampleManifestsAreAdmittedAndInvalidOnesRejected(t *testing.T) {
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
		for document := range strings.SplitSeq(require.ReadFile(t, "testdata/scenarios/"+c.file+".yaml"), "\n---\n") {
			if got := admitYAML(t, document); !strings.HasPrefix(got, c.verdict) || !strings.Contains(got, c.want) {
				t.Errorf("%s: got %s\nwant %s with %s", c.file, got, c.verdict, c.want)
			}
		}
	}
}

func TestCommonYAMLMistakesAreCorrectedOrReportedToTheUser(t *testing.T) {
	for _, c := range []struct{ task, step, verdict, want string }{
		{"timeout: 1d", "", "rejected", `tasks[0].timeout: Invalid value: "1d": not a duration: use the units h, m or s, for example "24h"`},
		{"", "timeout: 60", "rejected", "steps[0].timeout: Invalid value: 60: not a duration"},
		{"", "resources: {limits: {memory: 1GB}}", "rejected",
			`limits.memory: Invalid value: "1GB": not a quantity: use a number with an optional suffix, for example "1Gi"`},
		{"", "env: [{name: PORT, value: 80}]", "rejected", "env[0].value: Invalid value: 80: must be a string: put the value in quotes"},
		{"runafter: []", "", "rejected", `unknown field "runafter"`},
		{"", "securityContext: {runAsNonroot: true}", "stored", `"runAsNonRoot":true`},
		{"conditions: [{conditionRef: on-main}]", "", "rejected", `unknown field "conditions"`},
		{"", "tty: true", "warned", "has no effect"},
		{"when: null", "args: [a, null]", "stored", `"args":["a",""]`},
		{"", "resources: {limits: {example.com/x: 1.5}}", "stored", `"example.com/x":"1500m"`},
		{"params: [{name: p, value: {any: key}}, {name: q, value: 5}]", "", "stored", `"value":5`},
	} {
		got := admitYAML(t, "{apiVersion: tekton.dev/v1beta1, kind: Pipeline, metadata: {name: p}, spec: {tasks: [{name: t, taskSpec: {steps: [{image: i, "+
			c.step+"}]}, "+c.task+"}]}}")
		if !strings.HasPrefix(got, c.verdict) || !strings.Contains(got, c.want) {
			t.Errorf("got %s\nwant %s with %s", got, c.verdict, c.want)
		}
	}
}

func TestUndeclaredParamReferenceIsAllowedIfAnAnnotationMarksItAsLiteral(t *testing.T) {
	for literals, want := range map[string]string{`{"/taskSpec/steps/s/args/#0":[0,1,10]}`: "stored", "{}": "rejected"} {
		got := admitYAML(t, "{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r, annotations: {millrace.dev/literals: '"+literals+
			"'}}, spec: {taskSpec: {steps: [{name: s, image: i, args: [$(params.x)]}]}}}")
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", literals, got, want)
		}
	}
}

func TestNewTaskRunGetsTaskLabelAndReleaseAnnotation(t *testing.T) {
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
		decode(t, `{"metadata": {`+c.metadata+`}, "spec": {`+c.spec+`}}`, &run)
		defaultPipelineRun(defaulting.Defaults{}, &run)
		if got, labelled := run.Labels[crds.LabelPipeline]; got != c.want || labelled != (c.want != "") {
			t.Errorf("%s, %s: labels %v, want the Pipeline %q", c.metadata, c.spec, run.Labels, c.want)
		}
	}
}
