//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func (s space) input(name string) string { s.t.Helper(); return readYAML(s.t, "fields/"+name) }

// createLax creates objects without field validation, as client libraries do, and returns kubectl's output and warnings.
func (s space) createLax(objects string) string {
	s.t.Helper()
	out, err := s.try(objects, "create", "--validate=false", "-f", "-")
	if err != nil {
		s.t.Fatal(out, err)
	}
	return out
}

// expectFailure waits for a run to fail with a message that names a field.
func (s space) expectFailure(run, field string) {
	s.t.Helper()
	condition := func(name string) string { return s.field(run, "{.status.conditions[0]."+name+"}") }
	eventually(s.t, run+" to complete", func() bool { return slices.Contains([]string{"True", "False"}, condition("status")) })
	if status, message := condition("status"), condition("message"); status != "False" || !strings.Contains(message, field) {
		s.t.Errorf("%s: Succeeded=%s %q, want a failure that names %s", run, status, message, field)
	}
}

func (s space) expectMiscasedFieldsToApply() {
	s.t.Helper()
	s.create(s.input("field-case"))
	s.createLax(strings.Replace(s.input("field-case-lax"), "name: r\n", "name: lax\n", 1))
	s.untilPipelineRun("r", "Succeeded")
	if got := s.must("logs", "r-a-pod", "-c", "step-s"); got != "/tmp" {
		s.t.Errorf("the step ran in %q, want /tmp", got)
	}
	s.untilPipelineRun("lax", "Failed")
	s.wantField("pipelinerun/lax", ".status.skippedTasks[*].name", "deploy")
}

func TestFieldNamesInRunSpecsAreCaseInsensitive(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.expectMiscasedFieldsToApply()
	s.wantField("pipelinerun/lax", ".spec.pipelineSpec.tasks[1].runAfter[0]", "test")
}

func TestMisnamedOrMisplacedWhenExpressionsAreRejected(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for _, validate := range []string{"--validate=false", "--validate=strict"} {
		out, err := s.try(s.input("misspelt-guard-lax"), "create", validate, "-f", "-")
		if err == nil || strings.Contains(out, "created") || !strings.Contains(out, "tasks[0].conditions") || !strings.Contains(out, "tasks[0].taskSpec.when") {
			t.Errorf("%s: %v: %s", validate, err, out)
		}
	}
}

func TestHarmlessUnknownFieldsAreDroppedWithAWarning(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	objects := s.input("v1beta1-unknown-field")
	if out, err := s.try(objects, "create", "--dry-run=server", "-f", "-"); err == nil ||
		strings.Count(out, "created") != 1 || !strings.Contains(out, "/r created") {
		t.Errorf("with strict validation: %v: %s", err, out)
	}
	out := s.createLax(objects)
	for _, field := range []string{"params[0].required", "steps[0].description", "tasks[0].serviceAccountName", "podTemplate.labels"} {
		if !strings.Contains(out, "Warning: spec."+field+": unknown field") {
			t.Errorf("no warning for %s: %s", field, out)
		}
	}
	s.wantField("task/t", ".spec.steps[0].description", "")
	s.untilPipelineRun("r", "Succeeded")
	s.untilPipelineRun("q", "Succeeded")
}

func TestVolumeClaimTemplateKeepsItsMetadata(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(strings.Replace(s.input("exported-run"), "kubernetes.io/pvc-protection", "example.com/keep", 1))
	s.untilPipelineRun("r", "Succeeded")
	claim := s.must("get", "pvc", "-o", "name")
	s.wantField(claim, ".metadata.annotations.a", "b")
	s.wantField(claim, ".metadata.ownerReferences[*].name", "r")
	s.wantField(claim, ".metadata.finalizers[0]", "example.com/keep")
	s.must("patch", claim, "--type=json", "-p", `[{"op": "remove", "path": "/metadata/finalizers/0"}]`)
}

func TestEmptyFieldsFromGoClientsDoNotChangeTheSpec(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for range 2 {
		if out, err := s.try(s.input("ssa-null-spec"), "apply", "--server-side", "-f", "-"); err != nil {
			t.Fatal(out, err)
		}
	}
	s.wantField("pipeline/exported", ".metadata.generation", "1")

	s.create(s.input("v1beta1-update"))
	s.untilPipelineRun("beta", "Succeeded")
	spec := s.field("pipelinerun/beta", "{.spec}")
	// The patch adds a label, plus the null and empty fields that a client using Tekton's Go types would send.
	s.must("patch", "pipelineruns.v1beta1.tekton.dev/beta", "--type=json", "-p", `[
		{"op": "add", "path": "/metadata/labels/a", "value": "b"},
		{"op": "add", "path": "/spec/pipelineSpec/tasks/0/taskSpec/spec", "value": null},
		{"op": "add", "path": "/spec/pipelineSpec/tasks/0/taskSpec/metadata", "value": {}},
		{"op": "add", "path": "/spec/pipelineSpec/tasks/0/taskSpec/steps/0/resources", "value": {}}]`)
	s.wantField("pipelinerun/beta", ".metadata.labels.a", "b")
	s.wantField("pipelinerun/beta", ".spec", spec)
}

func TestRunWithMisspelledFieldFailsEvenIfWebhookIsDown(t *testing.T) {
	s := newSpace(t)
	// Simulate a webhook outage by changing the port. Removing the Service's endpoints would not break existing connections.
	usePort := func(port string, admitted bool) {
		for _, kind := range []string{"mutatingwebhookconfiguration", "validatingwebhookconfiguration"} {
			s.kubectl("patch", kind, "millrace-webhook", "--type=json",
				"-p", `[{"op": "replace", "path": "/webhooks/0/clientConfig/service/port", "value": `+port+`}]`)
		}
		eventually(t, "the API server to use port "+port, func() bool {
			_, err := s.try(invalidRun, "create", "--dry-run=server", "-f", "-")
			return (err == nil) == admitted
		})
	}
	t.Cleanup(func() { usePort("443", false) })
	usePort("444", true)

	object := func(kind, name, spec string) string {
		return fmt.Sprintf("---\n{apiVersion: tekton.dev/v1, kind: %s, metadata: {name: %s}, spec: %s}\n", kind, name, spec)
	}
	s.createLax(strings.Replace(s.input("misspelt-guard-lax"), "name: r\n", "name: p\n", 1) +
		object("Task", "typo", `{steps: [{image: busybox, script: "true", whne: [{input: a, operator: in, values: [b]}]}]}`) +
		object("Task", "stray", `{steps: [{image: busybox, script: "true", description: d}]}`) +
		object("Pipeline", "typo", `{tasks: [{name: a, taskRef: {name: stray}}, {name: b, runafter: [a], taskRef: {name: stray}}]}`) +
		object("TaskRun", "task", `{taskRef: {name: typo}}`) +
		object("PipelineRun", "pipeline", `{pipelineRef: {name: typo}}`) +
		object("PipelineRun", "task", `{pipelineSpec: {tasks: [{name: a, taskRef: {name: stray}}, {name: b, runAfter: [a], taskRef: {name: typo}}]}}`))
	s.expectFailure("pipelinerun/p", "spec.pipelineSpec.tasks[0].conditions")
	s.expectFailure("pipelinerun/q", "spec.pipelineSpec.tasks[0].taskSpec.when")
	s.expectFailure("pipelinerun/pipeline", "spec.tasks[1].runafter")
	s.expectFailure("pipelinerun/task", "spec.steps[0].whne")
	s.expectFailure("taskrun/task", "spec.steps[0].whne")
	s.create(misspeltMaskingRun)
	s.expectFailure("taskrun/login", "did you mean millrace.dev/mask-secrets?")
	if pods := s.must("get", "pods", "-o", "name"); pods != "" {
		t.Errorf("a failed run started %s", pods)
	}

	s.createLax(object("TaskRun", "stray", `{taskRef: {name: stray}}`))
	s.expectMiscasedFieldsToApply()
	s.untilReason("stray", "Succeeded")
	if out, err := s.try(s.input("ssa-null-spec"), "apply", "--server-side", "-f", "-"); err != nil {
		t.Error(out, err)
	}
}

func TestKubectlExplainDescribesEmbeddedSpecs(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out := s.kubectl("explain", "pipelinerun.spec.pipelineSpec.tasks.taskSpec.steps.workingDir")
	if !strings.Contains(out, "WorkingDir is the initial directory.") {
		t.Errorf("kubectl explain printed %s", out)
	}
}
