package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	schemavalidation "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"
)

func TestTypeErrorsNameTheField(t *testing.T) {
	cases := []struct{ name, spec, field string }{
		{"steps is a string", `taskSpec: {steps: "x"}`, "spec.taskSpec.steps"},
		{"a step is a string", `taskSpec: {steps: ["x"]}`, "spec.taskSpec.steps[0]"},
		{"image is a number", `taskSpec: {steps: [{image: 5}]}`, "spec.taskSpec.steps[0].image"},
		{"args is a string", `taskSpec: {steps: [{args: "-v"}]}`, "spec.taskSpec.steps[0].args"},
		{"an argument is a number", `taskSpec: {steps: [{args: [1]}]}`, "spec.taskSpec.steps[0].args[0]"},
		{"an environment variable is a number", `taskSpec: {steps: [{env: [{name: A, value: 1}]}]}`, "spec.taskSpec.steps[0].env[0].value"},
		{"invalid step timeout", `taskSpec: {steps: [{timeout: soon}]}`, "spec.taskSpec.steps[0].timeout"},
		{"invalid onError", `taskSpec: {steps: [{onError: ignore}]}`, "spec.taskSpec.steps[0].onError"},
		{"timeout is a number", `timeout: 5`, "spec.timeout"},
		{"timeout has no unit", `timeout: "5"`, "spec.timeout"},
		{"timeout is negative", `timeout: -1m`, "spec.timeout"},
		{"timeout in words", `timeout: 5 minutes`, "spec.timeout"},
		{"retries is a string", `retries: "1"`, "spec.retries"},
		{"retries is negative", `retries: -1`, "spec.retries"},
		{"status has an unknown value", `status: Cancelled`, "spec.status"},
		{"params is an object", `params: {a: b}`, "spec.params"},
		{"a parameter has no name", `params: [{value: b}]`, "spec.params[0].name"},
		{"a parameter has no value", `params: [{name: a}]`, "spec.params[0].value"},
		{"param type has an unknown value", `taskSpec: {params: [{name: a, type: int}]}`, "spec.taskSpec.params[0].type"},
		{"property type is not string", `taskSpec: {params: [{name: a, properties: {k: {type: array}}}]}`, "spec.taskSpec.params[0].properties"},
		{"operator has an unknown value", `taskSpec: {steps: [{when: [{operator: exists}]}]}`, "spec.taskSpec.steps[0].when[0].operator"},
		{"a breakpoint has an unknown value", `debug: {breakpoints: {onFailure: "yes"}}`, "spec.debug.breakpoints.onFailure"},
		{"a PVC has no name", `workspaces: [{name: w, persistentVolumeClaim: {}}]`, "spec.workspaces[0].persistentVolumeClaim.claimName"},
		{"invalid quantity", `computeResources: {requests: {cpu: lots}}`, "spec.computeResources.requests"},
	}
	taskRuns := newServer(t, "TaskRun")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			errs, _ := taskRuns.create(objectOf(t, "TaskRun", c.spec))
			if len(errs) == 0 {
				t.Fatal("the invalid TaskRun was accepted")
			}
			for _, err := range errs {
				if strings.HasPrefix(err.Field, c.field) {
					return
				}
			}
			t.Errorf("want an error at %s, got: %v", c.field, errs.ToAggregate())
		})
	}
}

func TestValidTaskRunIsAcceptedWithoutPruning(t *testing.T) {
	cases := []struct{ name, spec string }{
		{"parameters of each kind", `taskRef: {name: t}, params: [{name: s, value: x}, {name: a, value: [x, y]}, {name: o, value: {k: v}}]`},
		{"parameters without quotes", `taskRef: {name: t}, params: [{name: port, value: 5}, {name: b, value: true}, {name: e, value: ""}]`},
		{"defaults of each kind", `taskSpec: {steps: [{image: i}], params: [{name: s, default: x}, {name: a, type: array, default: []}, ` +
			`{name: o, default: {k: v}}, {name: port, default: 8080}]}`},
		{"steps without names", `taskSpec: {steps: [{image: busybox, script: "exit 0"}]}`},
		{"one environment variable twice", `taskSpec: {steps: [{env: [{name: A, value: "1"}, {name: A, value: "2"}]}]}`},
		{"onError from a parameter", `taskSpec: {steps: [{onError: $(params.mode)}]}`},
		{"a pull policy from a parameter", `taskSpec: {steps: [{imagePullPolicy: $(params.policy)}]}`},
		{"no time limit", `taskRef: {name: t}, timeout: "0"`},
		{"durations", `taskRef: {name: t}, timeout: 1h30m0.5s`},
		{"empty status", `taskRef: {name: t}, status: ""`},
		{"a template as kubectl prints it", `taskRef: {name: t}, ` +
			`workspaces: [{name: w, volumeClaimTemplate: {metadata: {creationTimestamp: null, labels: {a: b}}, spec: {accessModes: [ReadWriteOnce], ` +
			`resources: {requests: {storage: 1Gi}}}, status: {}}}]`},
		{"resources as numbers", `taskRef: {name: t}, stepSpecs: [{name: a, computeResources: {requests: {cpu: 1, memory: 64Mi}}}]`},
		{"a workspace of a step without a path", `taskSpec: {steps: [{workspaces: [{name: w}]}]}`},
		{"lowercase mountpath", `taskSpec: {steps: [{workspaces: [{name: w, mountpath: /w}]}]}`},
		{"a resolver", `taskRef: {resolver: git, params: [{name: url, value: https://example.com}, {name: depth, value: 1}]}`},
	}
	taskRuns := newServer(t, "TaskRun")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			errs, unknown := taskRuns.create(objectOf(t, "TaskRun", c.spec))
			if len(errs) > 0 {
				t.Error(errs.ToAggregate())
			}
			if len(unknown) > 0 {
				t.Errorf("unexpectedly pruned fields: %v", unknown)
			}
		})
	}
}

// The example manifests set every field of the Go types. If the API server prunes a field, the CRD schema lacks that field.
func TestCRDSchemasIncludeEveryFieldOfTheGoTypes(t *testing.T) {
	for example, definition := range map[string]string{
		"everything.yaml":                   "tekton.dev_taskruns.yaml",
		"everything-pipelinerun.yaml":       "tekton.dev_pipelineruns.yaml",
		"everything-customrun.yaml":         "tekton.dev_customruns.yaml",
		"everything-resolutionrequest.yaml": "resolution.tekton.dev_resolutionrequests.yaml",
	} {
		text, err := os.ReadFile(filepath.Join(folder, "testdata", example))
		must(t, err)
		errs, unknown := newServerOf(t, definition, 0).validateSchema(decode(t, string(text)))
		if len(errs) > 0 || len(unknown) > 0 {
			t.Errorf("%s: validation errors: %v, pruned: %v", example, errs.ToAggregate(), unknown)
		}
	}
}

func TestPipelineRunSchemaRejectsWrongTypesAndInvalidValues(t *testing.T) {
	cases := []struct{ name, spec, field string }{
		{"tasks is an object", `pipelineSpec: {tasks: {a: b}}`, "spec.pipelineSpec.tasks"},
		{"a step of a task is a string", `pipelineSpec: {tasks: [{name: a, taskSpec: {steps: [x]}}]}`, "spec.pipelineSpec.tasks[0].taskSpec.steps[0]"},
		{"retries is a string", `pipelineSpec: {tasks: [{name: a, retries: "1"}]}`, "spec.pipelineSpec.tasks[0].retries"},
		{"onError has an unknown value", `pipelineSpec: {finally: [{name: a, onError: ignore}]}`, "spec.pipelineSpec.finally[0].onError"},
		{"status is a TaskRun's", `status: TaskRunCancelled`, "spec.status"},
		{"a timeout is negative", `timeouts: {pipeline: -1m}`, "spec.timeouts.pipeline"},
		{"a timeout has no unit", `timeouts: {tasks: "5"}`, "spec.timeouts.tasks"},
		{"a result has no value", `pipelineSpec: {results: [{name: a}]}`, "spec.pipelineSpec.results[0].value"},
		{"a matrix is a list", `pipelineSpec: {tasks: [{name: a, matrix: [1]}]}`, "spec.pipelineSpec.tasks[0].matrix"},
		{"accepted: a custom task", `pipelineSpec: {tasks: [{name: a, taskSpec: {apiVersion: x/v1, kind: W, spec: {any: [thing]}}}]}`, ""},
		{"accepted: a negative timeout of a task", `pipelineSpec: {tasks: [{name: a, taskRef: {name: t}, timeout: -1m, retries: -1}]}`, ""},
		{"accepted: a matrix given a string", `pipelineSpec: {tasks: [{name: a, taskRef: {name: t}, matrix: {params: [{name: p, value: x}]}}]}`, ""},
		{"accepted: a pipeline in a pipeline", `pipelineSpec: {tasks: [{name: a, pipelineSpec: {tasks: [{name: b, pipelineSpec: {tasks: []}}]}}]}`, ""},
	}
	pipelineRuns := newServer(t, "PipelineRun")
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			errs, unknown := pipelineRuns.create(objectOf(t, "PipelineRun", c.spec))
			if len(unknown) > 0 && c.field == "" {
				t.Errorf("unexpectedly pruned fields: %v", unknown)
			}
			named := slices.ContainsFunc(errs, func(err *field.Error) bool { return strings.HasPrefix(err.Field, c.field) })
			if accepted := c.field == ""; accepted != (len(errs) == 0) || !accepted && !named {
				t.Errorf("want an error at %q, got: %v", c.field, errs.ToAggregate())
			}
		})
	}
}

// The API server prunes nothing under spec, so admission and the controller see every field.
func TestUnknownFieldsOfASpecArePreserved(t *testing.T) {
	for kind, spec := range map[string]string{
		"Task": `hue: 1, steps: [{image: i, hue: 1, env: [{name: A, valueFrom: {secretKeyRef: {key: k, hue: 1}}}]}], ` +
			`params: [{name: p, properties: {k: {hue: 1}}}]`,
		"TaskRun":     `taskSpec: {steps: [{iamge: busybox}]}, podTemplate: {hue: 1, securityContext: {runasuser: 1}}`,
		"Pipeline":    `tasks: [{name: a, runafter: [b], taskRef: {name: t, when: []}}]`,
		"PipelineRun": `pipelineSpec: {finally: [{name: a, conditions: [], taskSpec: {sidecars: [{hue: 1}]}}]}`,
		"StepAction":  `image: i, workingdir: /tmp`,
		"CustomRun":   `customRef: {apiVersion: a/v1, kind: B}, workspaces: [{name: w, volumeClaimTemplate: {metadata: {generateName: x-}}}]`,
	} {
		object := objectOf(t, kind, spec)
		object["hue"] = "outside spec"
		errs, unknown := newServer(t, kind).create(object)
		if len(errs) > 0 || !slices.Equal(unknown, []string{"hue"}) {
			t.Errorf("%s: validation errors: %v, pruned: %v", kind, errs.ToAggregate(), unknown)
		}
	}
}

// The manifests in test/e2e/fields must work while the webhook is down, so the CRD schemas must accept them without pruning any field.
func TestEndToEndTestManifestsPassCRDSchemaValidation(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(folder, "..", "test", "e2e", "fields", "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no inputs: %v", err)
	}
	servers := map[string]server{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		for document := range strings.SplitSeq(string(text), "\n---\n") {
			object := decode(t, document)
			if object["apiVersion"] != "tekton.dev/v1" {
				continue
			}
			kind, _ := object["kind"].(string)
			if _, ok := servers[kind]; !ok {
				servers[kind] = newServer(t, kind)
			}
			// Also validate the object as it is written, because server-side apply validates before it prunes null values.
			errs := schemavalidation.ValidateCustomResource(nil, object, servers[kind].validator)
			ruleErrs, unknown := servers[kind].create(object)
			if errs = append(errs, ruleErrs...); len(errs) > 0 || len(unknown) > 0 {
				t.Errorf("%s: validation errors: %v, pruned: %v", file, errs.ToAggregate(), unknown)
			}
		}
	}
}

// The API server must keep unknown fields in a spec that is copied into a run's status, such as status.taskSpec.
func TestSpecCopiesInStatusAreNotPruned(t *testing.T) {
	taskRuns := newServer(t, "TaskRun")
	object := objectOf(t, "TaskRun", `taskRef: {name: x}`)
	status := decode(t, `{
		taskSpec: {steps: [{name: a, fromTheFuture: 1}]},
		retriesStatus: [{podName: p, fromTheFuture: {a: [1]}}],
		provenance: {featureFlags: {resultExtractionMethod: termination-message, maxResultSize: 4096}}
	}`)
	object["status"] = status
	errs, unknown := taskRuns.create(object)
	if len(errs) > 0 || len(unknown) > 0 {
		t.Errorf("validation errors: %v, pruned: %v", errs.ToAggregate(), unknown)
	}
}

func decode(t *testing.T, text string) map[string]any {
	t.Helper()
	raw, err := yaml.YAMLToJSON([]byte(text))
	must(t, err)
	var object map[string]any
	must(t, json.Unmarshal(raw, &object)) // decodes integers as int64, as the API server does
	return object
}
