package webhook

import (
	"fmt"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func TestDefaultingRemovesCancelMessageCopiedFromAnotherRun(t *testing.T) {
	const (
		superseded = `Superseded by "new" in concurrency group "g".`
		byParent   = "Run cancelled as the PipelineRun it belongs to has been cancelled."
	)
	h := NewHandler(Config{})
	for _, test := range []struct {
		kind, status, message string
		update, kept          bool
	}{
		{kind: "TaskRun", message: superseded},
		{kind: "TaskRun", message: "Task" + byParent},
		{kind: "TaskRun", message: `TaskRun cancelled as task "b" failed (millrace.dev/fail-fast).`},
		{kind: "TaskRun", status: "TaskRunPending", message: superseded},
		{kind: "TaskRun", status: "TaskRunCancelled", message: superseded, kept: true},
		{kind: "TaskRun", message: "written by a user, so validation rejects it", kept: true},
		{kind: "CustomRun", message: "Custom" + byParent},
		{kind: "CustomRun", status: "RunCancelled", message: "Custom" + byParent, kept: true},
		{kind: "PipelineRun", message: superseded},
		{kind: "PipelineRun", status: "PipelineRunPending", message: superseded},
		{kind: "PipelineRun", status: "CancelledRunFinally", message: superseded, kept: true},
		{kind: "PipelineRun", message: superseded, update: true, kept: true},
	} {
		r := review{kind: test.kind}
		switch test.kind {
		case "TaskRun":
			r.object = `{"metadata":{"name":"copy"},"spec":{"taskRef":{"name":"t"},"statusMessage":%q,"status":%q}}`
		case "CustomRun":
			r.version, r.object = "v1beta1", `{"metadata":{"name":"copy"},"spec":{"customRef":{"apiVersion":"a/v1","kind":"B"},"statusMessage":%q,"status":%q}}`
		default:
			r.object = `{"metadata":{"name":"copy","annotations":{"millrace.dev/status-message":%q}},"spec":{"pipelineRef":{"name":"p"},"status":%q}}`
		}
		r.object = fmt.Sprintf(r.object, test.message, test.status)
		if test.update {
			r.operation, r.old = admissionv1.Update, `{"metadata":{"name":"copy"},"spec":{"pipelineRef":{"name":"other"}}}`
		}
		var got struct {
			Metadata metav1.ObjectMeta `json:"metadata"`
			Spec     map[string]any    `json:"spec"`
		}
		decode(t, apply(t, r.object, admit(t, h, PathDefault, r).Patch), &got)
		kept := got.Spec["statusMessage"] == test.message || got.Metadata.Annotations["millrace.dev/status-message"] == test.message
		if kept != test.kept {
			t.Errorf("%+v: admitted as %+v", test, got)
		}
	}
}

func TestDefaultingRemovesLegacyParamsAnnotationFromNewRun(t *testing.T) {
	const object = `{"metadata":{"name":"copy","annotations":{"a":"b","millrace.dev/legacy-params":"true"}},"spec":{"pipelineRef":{"name":"p"}}}`
	var got struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
	}
	decode(t, apply(t, object, admit(t, NewHandler(Config{}), PathDefault, review{kind: "PipelineRun", object: object}).Patch), &got)
	if annotations := fmt.Sprint(got.Metadata.Annotations); annotations != "map[a:b]" {
		t.Error(annotations)
	}
}

func TestRestoredCustomRunIsCancelled(t *testing.T) {
	const owner = `"name":"a","ownerReferences":[{"kind":"PipelineRun","uid":%q,"controller":true}]`
	for metadata, want := range map[string]crds.CustomRunSpecStatus{
		`"name":"restored"`:           crds.CustomRunSpecStatusCancelled,
		fmt.Sprintf(owner, "new-uid"): crds.CustomRunSpecStatusCancelled, // linked to its restored parent
		fmt.Sprintf(owner, "uid"):     "",                                // created by a copy of a restored run
		`"generateName":"copy-r-"`:    "",
	} {
		object := `{"metadata":{` + metadata + `,"labels":{"velero.io/restore-name":"r","tekton.dev/pipelineRunUID":"uid"}},` +
			`"spec":{"customRef":{"apiVersion":"a/v1","kind":"B"}}}`
		var got crds.CustomRun
		decode(t, apply(t, object, admit(t, NewHandler(Config{}), PathDefault, review{kind: "CustomRun", version: "v1beta1", object: object}).Patch), &got)
		if got.Spec.Status != want {
			t.Errorf("with the metadata %s, spec.status is %q, want %q", metadata, got.Spec.Status, want)
		}
	}
}
