package taskrun

import (
	"context"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/plan"
	"millrace/reconcile/taskrun/internal/status"
)

// Tekton's webhook has removed the annotation for Chains, and rejects a pending run that has a startTime.
func TestPendingUploadBesideTektonFailsUnsignedAndWithoutAStartTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, `{metadata: {name: run, labels: {millrace.dev/uploading: "true", millrace.dev/engine: millrace},
  annotations: {millrace.dev/local-source: w}}, spec: {status: TaskRunPending, taskRef: {name: task}}}`)
		time.Sleep(2 * time.Hour) // the upload expires
		c.settle(nil)
		run := c.server.run
		if !run.IsFailed() || run.HasStarted() || run.Status.CompletionTime == nil || run.Annotations[crds.AnnotationChainsSigned] != "failed" {
			t.Errorf("got the annotations %v and the status %+v", run.Annotations, run.Status)
		}
	})
}

// strictWebhook rejects feature flags in retriesStatus, as Tekton's webhook does if it does not know one of them.
type strictWebhook struct{ Client }

func (w strictWebhook) PatchTaskRunStatus(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	if regexp.MustCompile(`"retriesStatus":.*"newFlag"`).Match(patch) {
		return "", apierrors.NewBadRequest(`mutation failed: cannot decode incoming new object: json: unknown field "newFlag"`)
	}
	return w.Client.PatchTaskRunStatus(ctx, key, patch)
}

func TestRetryBesideTektonIsStoredWithoutUnknownFeatureFlags(t *testing.T) {
	c := newCluster(t, `{metadata: {name: run, labels: {millrace.dev/engine: millrace}}, spec: {retries: 1, taskRef: {name: task}}}`)
	c.rec.deps.Client = strictWebhook{c.server}
	attempt := crds.TaskRunStatus{Provenance: &crds.Provenance{RefSource: &crds.RefSource{URI: "u"}, FeatureFlags: map[string]any{"newFlag": true}}}
	o, run := &observation{}, *c.server.run
	o.Run = &run
	retry := plan.PatchStatus{Status: crds.TaskRunStatus{RetriesStatus: []crds.TaskRunStatus{attempt}}}
	if err := c.rec.patchStatus(t.Context(), c.key(), o, retry); err != nil {
		t.Fatal(err)
	}
	if stored := c.server.run.Status.RetriesStatus[0].Provenance; stored.RefSource.URI != "u" || stored.FeatureFlags != nil {
		t.Errorf("stored the provenance %+v", stored)
	}
}

// Tekton's CRD rejects a container state without times, such as that of a step that is stopped before it starts.
func TestContainerThatNeverStartedBesideTektonIsStoredWithTheEpoch(t *testing.T) {
	c := newCluster(t, `{metadata: {name: run, labels: {millrace.dev/engine: millrace}}, spec: {taskRef: {name: task}}}`)
	lost := crds.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "ContainerStatusUnknown"}}
	o, run := &observation{}, *c.server.run
	o.Run = &run
	next := crds.TaskRunStatus{Steps: []crds.StepState{{ContainerState: lost}}, Sidecars: []crds.SidecarState{{ContainerState: lost}}}
	if err := c.rec.patchStatus(t.Context(), c.key(), o, plan.PatchStatus{Status: next}); err != nil {
		t.Fatal(err)
	}
	stored := c.server.run.Status
	for _, state := range []*corev1.ContainerStateTerminated{stored.Steps[0].Terminated, stored.Sidecars[0].Terminated} {
		if state.StartedAt.Unix() != 0 || state.FinishedAt.Unix() != 0 {
			t.Errorf("stored %+v, want the epoch for both times", state)
		}
	}
	if status.StepsStarted(stored.Steps) || !lost.Terminated.StartedAt.IsZero() {
		t.Errorf("the step counts as started, or the pod's state was changed to %+v", lost.Terminated)
	}
}
