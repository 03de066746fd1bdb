//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"
)

// try runs kubectl with object on stdin. It returns both stdout and stderr, because warnings go to stderr.
func (s space) try(object string, args ...string) (string, error) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "kubectl", append([]string{"-n", s.ns}, args...)...)
	cmd.Stdin = strings.NewReader(object)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

const (
	validTask = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: fine}, ` +
		`spec: {params: [{name: who, default: you}], steps: [{image: busybox, script: 'echo hello'}]}}`
	validRun = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: fine}, spec: {taskSpec: {steps: [{image: busybox, script: "true"}]}}}`
	// invalidRun refers to an undeclared param, which the CRD schema cannot detect.
	invalidRun = `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: wrong}, spec: {taskSpec: {steps: [{name: one, image: busybox, script: "true"}, ` +
		`{name: two, image: busybox, args: ["$(params.nobody)"], command: [echo]}]}}}`
)

func TestAdmissionFillsInDefaults(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out, err := kubectl(validRun, "-n", s.ns, "create", "-f", "-", "-o", "json")
	if err != nil {
		t.Fatal(err)
	}
	var made struct {
		Metadata struct{ Labels map[string]string }
		Spec     struct{ ServiceAccountName, Timeout string }
	}
	if err := json.Unmarshal([]byte(out), &made); err != nil {
		t.Fatal(err)
	}
	if made.Spec.ServiceAccountName != "default" || made.Spec.Timeout != "1h0m0s" ||
		made.Metadata.Labels["app.kubernetes.io/managed-by"] != "tekton-pipelines" {
		t.Errorf("created as %+v", made)
	}
	s.untilReason("fine", "Succeeded")
}

func TestAdmissionRejectionNamesTheFieldPath(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	out, err := s.try(invalidRun, "create", "-f", "-")
	if err == nil || !strings.Contains(out, `"wrong" is invalid`) || !strings.Contains(out, "spec.taskSpec.steps[1].args[0]") {
		t.Errorf("want a rejection that names the field, got %v: %s", err, out)
	}
	if out = s.must("get", "taskruns", "-o", "name"); out != "" {
		t.Errorf("the rejected run was stored: %s", out)
	}
}

func TestDryRunIsValidatedButNotStored(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	if out, err := s.try(validTask, "create", "--dry-run=server", "-f", "-"); err != nil || !strings.Contains(out, "created (server dry run)") {
		t.Errorf("valid Task: %v: %s", err, out)
	}
	if out, err := s.try(invalidRun, "create", "--dry-run=server", "-f", "-"); err == nil || !strings.Contains(out, "spec.taskSpec") {
		t.Errorf("invalid TaskRun: %v: %s", err, out)
	}
	if out := s.must("get", "tasks,taskruns", "-o", "name"); out != "" {
		t.Errorf("a dry run stored %s", out)
	}
}

func TestKubectlApplyShowsAdmissionWarnings(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	inline := strings.Replace(validTask, "echo hello", "echo $(params.who)", 1)
	if out, err := s.try(inline, "apply", "-f", "-"); err != nil || !strings.Contains(out, "Warning: ") || !strings.Contains(out, "spec.steps[0].script") {
		t.Errorf("want a warning about the script, got %v: %s", err, out)
	}
}

func TestV1beta1ObjectsAreConvertedAndRun(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`{apiVersion: tekton.dev/v1beta1, kind: Task, metadata: {name: older}, ` +
		`spec: {steps: [{image: busybox, script: "true", resources: {requests: {cpu: 10m}}}]}}`)
	if out := s.must("get", "tasks.v1.tekton.dev", "older", "-o", "jsonpath={.spec.steps[0].computeResources.requests.cpu}"); out != "10m" {
		t.Errorf("v1 CPU request = %q, want 10m", out)
	}
	if out := s.must("get", "tasks.v1beta1.tekton.dev", "older", "-o", "jsonpath={.spec.steps[0].resources.requests.cpu}"); out != "10m" {
		t.Errorf("v1beta1 CPU request = %q, want 10m", out)
	}
	s.create(`{apiVersion: tekton.dev/v1beta1, kind: TaskRun, metadata: {name: older}, spec: {taskRef: {name: older}}}`)
	s.untilReason("older", "Succeeded")
	// The v1 validation rules also reject an invalid v1beta1 object.
	out, err := s.try(strings.Replace(invalidRun, "tekton.dev/v1", "tekton.dev/v1beta1", 1), "create", "-f", "-")
	if err == nil || !strings.Contains(out, "spec.taskSpec.steps[1].args[0]") {
		t.Errorf("invalid TaskRun: %v: %s", err, out)
	}
}

func TestStartedRunRejectsSpecEditsButAllowsLabelEdits(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(strings.Replace(validRun, `script: "true"`, `script: "sleep 3600"`, 1))
	s.until("fine", "started", firstStepRuns)
	if out, err := s.try("", "patch", "taskrun", "fine", "--type=merge", "-p", `{"spec":{"serviceAccountName":"robot"}}`); err == nil ||
		!strings.Contains(out, "spec.serviceAccountName") {
		t.Errorf("changing the ServiceAccount: want a rejection, got %v: %s", err, out)
	}
	s.must("label", "taskrun", "fine", "a=b")
	s.must("patch", "taskrun", "fine", "--type=merge", "-p", `{"metadata":{"finalizers":["example.com/later"]}}`)
	s.must("patch", "taskrun", "fine", "--type=merge", "-p", `{"spec":{"status":"TaskRunCancelled"}}`)
	s.untilReason("fine", "TaskRunCancelled")
	s.must("delete", "taskrun", "fine", "--wait=false")
	s.must("patch", "taskrun", "fine", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
	eventually(t, "the run to be gone", func() bool { return s.must("get", "taskruns", "-o", "name") == "" })
}

// While the webhook is unavailable, v1 objects are stored unchanged and the controller validates them. Requests
// for v1beta1 fail, because they need the conversion webhook.
func TestControllerValidatesRunsDuringWebhookOutage(t *testing.T) {
	needsKubernetes(t, "1.35", "an older API server keeps calling a webhook that has no endpoints")
	s := newSpace(t)
	service := func(selector string) {
		s.kubectl("-n", "tekton-pipelines", "patch", "service", "millrace-webhook", "--type=merge",
			"-p", `{"spec":{"selector":{"app.kubernetes.io/component":"`+selector+`"}}}`)
	}
	t.Cleanup(func() { service("controller") })
	service("nobody")
	eventually(t, "an invalid run to be admitted", func() bool {
		_, err := s.try(invalidRun, "create", "-f", "-")
		return err == nil
	})
	s.create(validRun)
	s.untilReason("wrong", "TaskRunValidationFailed")
	s.untilReason("fine", "Succeeded")
	s.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: check, labels: {pipelinesascode.tekton.dev/state: queued}},
  spec: {status: PipelineRunPending, pipelineRef: {name: p}}}`)
	if out, err := s.try("", "patch", "pipelinerun", "check", "--type=merge", "-p", `{"spec": {"status": "Cancelled"}}`); err == nil ||
		!strings.Contains(out, "millrace cancel") {
		t.Errorf("an unsafe cancellation without a webhook: %v: %s", err, out)
	}
	if out, err := s.try(`{apiVersion: tekton.dev/v1beta1, kind: CustomRun, metadata: {name: old, labels: {velero.io/restore-name: r}},
  spec: {customRef: {apiVersion: example.com/v1, kind: Deploy}}}`, "create", "-f", "-"); err == nil || !strings.Contains(out, "would execute again") {
		t.Errorf("a restored CustomRun without a webhook: %v: %s", err, out)
	}
	if out, err := s.try("", "get", "tasks.v1beta1.tekton.dev"); err == nil && !strings.Contains(out, "No resources found") {
		t.Errorf("v1beta1 without a webhook: %s", out)
	}
	if out, err := s.try(strings.Replace(validTask, "tekton.dev/v1", "tekton.dev/v1beta1", 1), "create", "-f", "-"); err == nil ||
		!strings.Contains(out, "conversion webhook") {
		t.Errorf("v1beta1 without a webhook: %v: %s", err, out)
	}
	service("controller")
	eventually(t, "an invalid run to be rejected again", func() bool {
		out, err := s.try(strings.Replace(invalidRun, "name: wrong", "generateName: wrong-", 1), "create", "-f", "-")
		return err != nil && strings.Contains(out, "spec.taskSpec")
	})
}

// Status updates and restored backups bypass admission, so the controller cannot trust status.taskSpec.
func TestInvalidTaskSpecInStatusFailsTheRun(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: forged}, ` +
		`spec: {status: TaskRunPending, taskSpec: {steps: [{image: busybox, script: "true"}]}}}`)
	s.untilReason("forged", "TaskRunPending")
	s.must("patch", "taskrun", "forged", "--subresource=status", "--type=merge",
		"-p", `{"status":{"taskSpec":{"steps":[{"name":"Not A Name","image":"busybox","command":["echo"]}]}}}`)
	s.must("patch", "taskrun", "forged", "--type=merge", "-p", `{"spec":{"status":null}}`)
	s.create(validRun)
	s.until("forged", "ended with a reason", func(r run) bool {
		c := r.Status.Conditions
		return len(c) > 0 && c[0].Status == "False" && c[0].Reason != "" && c[0].Message != ""
	})
	s.untilReason("fine", "Succeeded")
}

// The controller restores a removed caBundle. Deleting the certificate Secret rotates the CA without interrupting admission.
func TestCABundleIsRestoredAndRotatedWithoutOutage(t *testing.T) {
	s := newSpace(t)
	bundle := func() string {
		return s.kubectl("get", "crd", "tasks.tekton.dev", "-o", "jsonpath={.spec.conversion.webhook.clientConfig.caBundle}")
	}
	before := bundle()
	s.kubectl("patch", "crd", "tasks.tekton.dev", "--type=merge", "-p", `{"spec":{"conversion":{"webhook":{"clientConfig":{"caBundle":null}}}}}`)
	eventually(t, "the caBundle to be back", func() bool { return bundle() == before })
	s.kubectl("-n", "tekton-pipelines", "delete", "secret", "millrace-webhook-certs")
	eventually(t, "the new CA to be added to the caBundle", func() bool { return len(bundle()) > len(before) })
	for range 10 {
		if out, err := s.try(invalidRun, "create", "-f", "-"); err == nil || !strings.Contains(out, "spec.taskSpec") {
			t.Fatalf("during CA rotation: want a validation error, got %v: %s", err, out)
		}
	}
}
