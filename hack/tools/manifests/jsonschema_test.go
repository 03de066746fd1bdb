package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"k8s.io/apimachinery/pkg/util/yaml"
)

// validators holds the compiled schemas by file name.
type validators map[string]*jsonschema.Schema

var compiledSchemas = sync.OnceValues(func() (validators, error) {
	dir, err := os.MkdirTemp("", "schemas-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a leftover temporary directory is harmless
	if err := writeSchemas(dir); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	compiled, errs := validators{}, []error{err}
	for _, entry := range entries {
		compiled[entry.Name()], err = jsonschema.NewCompiler().Compile(filepath.Join(dir, entry.Name()))
		errs = append(errs, err)
	}
	return compiled, errors.Join(errs...)
})

func compileSchemas(t *testing.T) validators {
	t.Helper()
	compiled, err := compiledSchemas()
	must(t, err)
	return compiled
}

// validate validates an object against the combined schema. It fails the test if the separate schema for the object's kind disagrees.
func (v validators) validate(t *testing.T, object map[string]any) error {
	t.Helper()
	err := v[combinedSchema].Validate(object)
	if own := v[strings.ToLower(fmt.Sprint(object["kind"]))+".schema.json"]; own != nil && isTekton(object) {
		if ownErr := own.Validate(object); (ownErr == nil) != (err == nil) {
			t.Errorf("the schemas disagree:\n%v\n%v", err, ownErr)
		}
	}
	return err
}

func isTekton(object map[string]any) bool {
	return strings.Contains(fmt.Sprint(object["apiVersion"]), "tekton.dev/")
}

func yamlObjects(t *testing.T, name string, text []byte) (objects []map[string]any) {
	t.Helper()
	for reader := yaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(text))); ; {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return objects
		}
		var object map[string]any
		if err := errors.Join(err, yaml.Unmarshal(document, &object)); err != nil {
			t.Errorf("%s: %v", name, err)
			return objects
		}
		objects = append(objects, object)
	}
}

// mistakenInputs lists the test inputs that contain a mistake on purpose, with a part of the expected error.
var mistakenInputs = map[string]string{
	"test/e2e/fields/field-case.yaml":                            "'workingdir' not allowed",
	"test/e2e/fields/field-case-lax.yaml":                        "'runafter' not allowed",
	"test/e2e/fields/misspelt-guard-lax.yaml":                    "'conditions' not allowed",
	"test/e2e/testdata/yaml-type-is-wrong.yaml":                  "got string",
	"test/parity/audit-definitions/workspace-case.yaml":          "'mountpath' not allowed",
	"test/parity/audit-definitions/workspace-case-embedded.yaml": "'mountpath' not allowed",
	"test/parity/outcome/differs/lax-misspelt-timeouts.yaml":     "'timeout' not allowed",
	"test/parity/outcome/lax-embedded-field.yaml":                "'colour' not allowed",
	"test/parity/outcome/lax-stray-field.yaml":                   "'colour' not allowed",
	"test/parity/outcome/lax-two-spellings.yaml":                 "'workingdir' not allowed",
	"test/parity/outcome/reject-duration.yaml":                   "'1d' does not match",
	"test/parity/outcome/reject-number-in-env.yaml":              "got number",
	"test/parity/outcome/reject-quantity.yaml":                   "'1GB' does not match",
	"test/parity/regressions/field-case.yaml":                    "'workingdir' not allowed",
	"test/parity/regressions/field-case-lax.yaml":                "'runafter' not allowed",
	"test/parity/regressions/misspelt-guard-lax.yaml":            "'conditions' not allowed",
	"test/parity/released/lax-embedded-unknown.yaml":             "'description' not allowed",
}

func TestSchemasAcceptExamplesAndTestInputs(t *testing.T) {
	schemas, repository, count := compileSchemas(t), os.DirFS("../../.."), 0
	rejections := map[string]string{}
	for _, dir := range []string{"examples", "bench/record", "crds/testdata", "internal/api/conversion/testdata", "test"} {
		err := fs.WalkDir(repository, dir, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || path.Ext(name) != ".yaml" {
				return err
			}
			text, err := fs.ReadFile(repository, name)
			if !bytes.Contains(text, []byte("tekton.dev/")) {
				return err
			}
			for _, object := range yamlObjects(t, name, text) {
				if err := schemas.validate(t, object); err != nil {
					rejections[name] += err.Error()
				} else if isTekton(object) {
					count++
				}
			}
			return err
		})
		must(t, err)
	}
	for name, want := range mistakenInputs {
		if !strings.Contains(rejections[name], want) {
			t.Errorf("%s: got %q, want an error with %q", name, rejections[name], want)
		}
		delete(rejections, name)
	}
	for name, errs := range rejections {
		t.Errorf("%s is rejected; if that is intended, add it to mistakenInputs:\n%s", name, errs)
	}
	if t.Logf("%d Tekton objects are valid", count); count < 500 {
		t.Error("too few objects were found")
	}
}

func TestSchemasAcceptWhatAdmissionAccepts(t *testing.T) {
	var cases []struct {
		Name, Verdict string
		Object        map[string]any
	}
	must(t, json.Unmarshal([]byte(read(t, "test/parity/testdata/validation.json")), &cases))
	schemas, count := compileSchemas(t), 0
	for _, c := range cases {
		if c.Verdict != "accept" {
			continue
		}
		count++
		isMistake := c.Name == "tr-unknown-field" // the API server accepts it only because it drops the field
		if err := schemas.validate(t, c.Object); (err != nil) != isMistake {
			t.Errorf("%s: got the error %v, want one: %t", c.Name, err, isMistake)
		}
	}
	if count == 0 {
		t.Error("no accepted objects were found")
	}
}

func TestSchemasRejectMistakes(t *testing.T) {
	const v1 = "apiVersion: tekton.dev/v1, "
	schemas := compileSchemas(t)
	for text, want := range map[string]string{
		v1 + "kind: Task, spec: {steps: [{image: a, scripts: b}]}":                                       "'scripts' not allowed",
		v1 + "kind: Task, spec: {steps: [{image: a, securityContext: {runAsUsr: 1}}]}":                   "'runAsUsr' not allowed",
		v1 + "kind: Task, spec: {steps: [{image: a, timeout: 1d}]}":                                      "does not match pattern",
		v1 + "kind: Task, spec: {params: [{name: a, type: list}]}":                                       "must be one of",
		v1 + "kind: Task, specs: {}":                                                                     "'specs' not allowed",
		v1 + "kind: Task, metadata: {annotation: {}}":                                                    "'annotation' not allowed",
		v1 + "kind: TaskRun, metadata: {annotations: {example.com/a: 1}}":                                "got number",
		v1 + "kind: PipelineRun, metadata: {annotations: {millrace.dev/fail-fast: true}}":                "got boolean",
		v1 + "kind: PipelineRun, spec: {pipelineSpec: {tasks: [{name: a, runafter: [b]}]}}":              "'runafter' not allowed",
		v1 + "kind: Pipeline, spec: {tasks: [{name: a, pipelineSpec: {tasks: [{name: b, retris: 1}]}}]}": "'retris' not allowed",
		v1 + "kind: Pipeline, spec: {tasks: [{retries: 1}]}":                                             "missing property 'name'",
		v1 + "kind: Pipelinerun":                                                                         "must be one of",
		v1 + "kind: CustomRun":                                                                           "must be 'tekton.dev/v1beta1'",
		"apiVersion: tekton.dev/v2, kind: Task":                                                          "must be one of",
		"apiVersion: tekton.dev/v1beta1, kind: StepAction, spec: {imag: a}":                              "'imag' not allowed",
		"apiVersion: tekton.dev/v1beta1, kind: Task, spec: {steps: {}}":                                  "got object",
	} {
		if err := schemas.validate(t, yamlObjects(t, text, []byte("{"+text+"}"))[0]); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", text, err, want)
		}
	}
}

func TestCombinedSchemaIgnoresOtherAPIs(t *testing.T) {
	const text = `{apiVersion: v1, kind: Secret, stringData: {a: b}}
---
{apiVersion: example.com/v1, kind: Pipeline, spec: {stages: []}}
---
{apiVersion: triggers.tekton.dev/v1beta1, kind: EventListener, spec: {triggers: []}}
---
{replicas: 2}`
	schemas := compileSchemas(t)
	for _, object := range yamlObjects(t, "the objects", []byte(text)) {
		if err := schemas.validate(t, object); err != nil {
			t.Error(err)
		}
	}
}

func TestSchemasOfferEachAnnotationOnItsKinds(t *testing.T) {
	byKind, err := userAnnotations()
	must(t, err)
	page, err := os.ReadFile(annotationsPage)
	must(t, err)
	// Every annotation can be set on a PipelineRun, except those for CRDs.
	forCRDs := bytes.Count(page, []byte("- Set on: CustomResourceDefinition"))
	if got, want := len(byKind["PipelineRun"]), bytes.Count(page, []byte("\nThis annotation "))-forCRDs; got != want {
		t.Errorf("a PipelineRun has %d annotations, want the %d in %s", got, want, annotationsPage)
	}
	if task := byKind["Task"]; task["millrace.dev/retry-on"] == nil || task["millrace.dev/fail-fast"] != nil {
		t.Errorf("a Task must have retry-on, but not fail-fast: %v", task)
	}
}
