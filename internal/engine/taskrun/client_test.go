package taskrun

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/call"
	"millrace/test/util/reconciletest"
)

func clientOf(w *reconciletest.Stub) *APIClient {
	return NewAPIClient(reconciletest.TektonClient(w, "v1"), reconciletest.CoreClient(w))
}

func TestAPIClientSendsExpectedWriteRequests(t *testing.T) {
	w := &reconciletest.Stub{Answer: metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{Name: "x", ResourceVersion: "42"}}}
	c, key, ctx := clientOf(w), types.NamespacedName{Namespace: "ns", Name: "x"}, context.Background()
	if version, err := c.PatchTaskRunStatus(ctx, key, []byte(`{"status":{}}`)); version != "42" || err != nil {
		t.Errorf("status: %s %v", version, err)
	}
	if version, err := c.PatchTaskRun(ctx, key, []byte(`{"metadata":{}}`)); version != "42" || err != nil {
		t.Errorf("metadata: %s %v", version, err)
	}
	w.Answer = &corev1.Pod{APIVersion: "v1", Kind: "Pod", Name: "x", ResourceVersion: "42"}
	if version, err := c.DeletePod(ctx, key, "uid-1", ""); version != "42" || err != nil {
		t.Errorf("delete: %s %v", version, err)
	}
	if version, err := c.StopPod(ctx, key, "uid-1"); version != "42" || err != nil {
		t.Errorf("stop: %s %v", version, err)
	}
	if version, err := c.DeletePod(ctx, key, "uid-1", "41"); version != "42" || err != nil {
		t.Errorf("delete with a resourceVersion: %s %v", version, err)
	}
	if pod, err := c.CreatePod(ctx, &corev1.Pod{Namespace: "ns", Name: "x"}); err != nil || pod.ResourceVersion != "42" {
		t.Errorf("create: %v %v", pod, err)
	}
	if err := c.CreateClaim(ctx, &corev1.PersistentVolumeClaim{Namespace: "ns", Name: "c"}); err != nil {
		t.Errorf("claim: %v", err)
	}
	w.Answer = &corev1.PersistentVolumeClaim{APIVersion: "v1", Kind: "PersistentVolumeClaim"}
	if exists, err := c.HasClaim(ctx, types.NamespacedName{Namespace: "ns", Name: "c"}); !exists || err != nil {
		t.Errorf("the claim is there: %t %v", exists, err)
	}
	w.Answer = &corev1.PersistentVolumeClaim{APIVersion: "v1", Kind: "PersistentVolumeClaim",
		DeletionTimestamp: &metav1.Time{Time: time.Now()}}
	if exists, err := c.HasClaim(ctx, types.NamespacedName{Namespace: "ns", Name: "c"}); exists || err != nil {
		t.Errorf("a claim that is being deleted is there: %t %v", exists, err)
	}
	want := []string{
		`PATCH /apis/tekton.dev/v1/namespaces/ns/taskruns/x/status application/merge-patch+json {"status":{}}`,
		`PATCH /apis/tekton.dev/v1/namespaces/ns/taskruns/x application/merge-patch+json {"metadata":{}}`,
		`DELETE /api/v1/namespaces/ns/pods/x application/json {"kind":"DeleteOptions","apiVersion":"v1","preconditions":{"uid":"uid-1"}}`,
		`PATCH /api/v1/namespaces/ns/pods/x application/merge-patch+json {"metadata":{"uid":"uid-1"},"spec":{"activeDeadlineSeconds":1}}`,
		`DELETE /api/v1/namespaces/ns/pods/x application/json {"kind":"DeleteOptions","apiVersion":"v1",` +
			`"preconditions":{"uid":"uid-1","resourceVersion":"41"}}`,
		`POST /api/v1/namespaces/ns/pods application/json {"kind":"Pod","apiVersion":"v1",` +
			`"metadata":{"name":"x","namespace":"ns"},"spec":{"containers":null},"status":{}}`,
		`POST /api/v1/namespaces/ns/persistentvolumeclaims application/json {"kind":"PersistentVolumeClaim","apiVersion":"v1",` +
			`"metadata":{"name":"c","namespace":"ns"},"spec":{"resources":{}},"status":{}}`,
		`GET /api/v1/namespaces/ns/persistentvolumeclaims/c`,
	}
	for i := range want {
		if i >= len(w.Seen) || w.Seen[i] != want[i] {
			t.Errorf("request %d:\n got %s\nwant %s", i, w.Seen[min(i, len(w.Seen)-1)], want[i])
		}
	}
}

// Deleting a pod that is gone or recreated succeeds. With a resourceVersion precondition, a Conflict
// could also mean that the pod was updated, so the error is returned.
func TestDeletingOrStoppingMissingPodSucceeds(t *testing.T) {
	for _, reason := range []metav1.StatusReason{metav1.StatusReasonNotFound, metav1.StatusReasonConflict} {
		code := map[metav1.StatusReason]int{metav1.StatusReasonNotFound: 404, metav1.StatusReasonConflict: 409}[reason]
		w := &reconciletest.Stub{Status: code,
			Answer: metav1.Status{TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}, Status: "Failure", Reason: reason, Code: int32(code)}}
		c, key, ctx := clientOf(w), types.NamespacedName{Namespace: "ns", Name: "x"}, context.Background()
		if _, err := c.DeletePod(ctx, key, "uid-1", ""); err != nil {
			t.Errorf("delete: %v", err)
		}
		if _, err := c.DeletePod(ctx, key, "uid-1", "41"); apierrors.IsConflict(err) != (reason == metav1.StatusReasonConflict) || apierrors.IsNotFound(err) {
			t.Errorf("delete with a resourceVersion: %v", err)
		}
		if _, err := c.StopPod(ctx, key, "uid-1"); (err != nil) != (reason == metav1.StatusReasonConflict) { // a patch that conflicts must be retried
			t.Errorf("stop: %v", err)
		}
	}
}

func TestAPIClientSendsExpectedReadRequests(t *testing.T) {
	w := &reconciletest.Stub{}
	is := func(kind string) {
		w.Answer = map[string]any{"kind": kind, "metadata": map[string]any{"name": "x", "resourceVersion": "7"},
			"spec": map[string]any{"serviceAccountName": "sa"}}
	}
	c, key, ctx := clientOf(w), types.NamespacedName{Namespace: "ns", Name: "x"}, context.Background()
	is(crds.KindTaskRun)
	if run, err := c.GetTaskRun(ctx, key); err != nil || run.Spec.ServiceAccountName != "sa" || run.ResourceVersion != "7" {
		t.Errorf("%+v %v", run, err)
	}
	is(crds.KindTask)
	if task, err := c.GetTask(ctx, key); err != nil || task.Name != "x" {
		t.Errorf("%+v %v", task, err)
	}
	is(crds.KindStepAction)
	if action, err := c.GetStepAction(ctx, key); err != nil || action.Name != "x" {
		t.Errorf("%+v %v", action, err)
	}
	w.Answer = "a log"
	if log, err := c.ReadLog(ctx, key, "printer", 99); err != nil || string(log) != "\"a log\"\n" {
		t.Errorf("%q %v", log, err)
	}
	want := []string{
		"GET /apis/tekton.dev/v1/namespaces/ns/taskruns/x",
		"GET /apis/tekton.dev/v1/namespaces/ns/tasks/x",
		"GET /apis/tekton.dev/v1beta1/namespaces/ns/stepactions/x",
		"GET /api/v1/namespaces/ns/pods/x/log?container=printer&limitBytes=99",
	}
	if diff := cmp.Diff(want, w.Seen); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	w.Status = 404
	w.Answer = metav1.Status{Kind: "Status", APIVersion: "v1", Status: "Failure",
		Reason: metav1.StatusReasonNotFound, Code: 404, Message: `tasks.tekton.dev "x" not found`}
	if _, err := c.GetTask(ctx, key); err == nil || err.Error() != `tasks.tekton.dev "x" not found` {
		t.Errorf("a Task that is not there: %v", err)
	}
	w.Status = 200
	w.Answer = map[string]any{"kind": crds.KindTask, "spec": "text"}
	var unreadable *call.UnreadableError
	if _, err := c.GetTask(ctx, key); err == nil || !errors.As(err, &unreadable) {
		t.Errorf("undecodable Task: got %v, want an UnreadableError", err)
	}
}

// An Event's time can be in lastTimestamp, eventTime or series.lastObservedTime.
func TestClientReturnsThePodsLatestWarningEvent(t *testing.T) {
	at := func(minute int) metav1.Time { return metav1.Date(2026, 1, 1, 0, minute, 0, 0, time.UTC) }
	w := &reconciletest.Stub{Answer: corev1.EventList{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "EventList"}, Items: []corev1.Event{
		{Reason: "FailedScheduling", Message: "none", LastTimestamp: at(1)},
		{Reason: "FailedMount", Message: "no volume", EventTime: metav1.NewMicroTime(at(2).Time),
			Series: &corev1.EventSeries{LastObservedTime: metav1.NewMicroTime(at(9).Time)}},
		{Reason: "FailedCreatePodSandBox", Message: "no network", EventTime: metav1.NewMicroTime(at(5).Time)},
	}}}
	warning, err := clientOf(w).Warning(context.Background(), "ns", "uid-1")
	if warning != "FailedMount: no volume" || err != nil {
		t.Errorf("%q %v", warning, err)
	}
	if want := "GET /api/v1/namespaces/ns/events?fieldSelector=involvedObject.uid%3Duid-1%2Ctype%3DWarning"; w.Seen[0] != want {
		t.Errorf("asked %s, want %s", w.Seen[0], want)
	}
}
