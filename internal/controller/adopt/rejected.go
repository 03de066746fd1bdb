package adopt

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
)

// retryRejectedAfter is the delay between attempts to take over a run that admission rejects. No watch event reports that a policy
// or a webhook has changed.
const retryRejectedAfter = 10 * time.Second

// cancelledStatus returns the spec.status that cancels a run, or "" for any other resource. It is also the cancelled run's reason.
func cancelledStatus(resource string) string {
	return map[string]string{
		crds.ResourcePipelineRuns: "Cancelled", crds.ResourceTaskRuns: "TaskRunCancelled", crds.ResourceCustomRuns: "RunCancelled",
	}[resource]
}

// handleRejection reports why a run cannot be taken over. If the run is cancelled, it also ends the run, because no reconciler will.
func (a *Adopter) handleRejection(ctx context.Context, kind string, run *object, cause error) error {
	klog.FromContext(ctx).Error(cause, "Cannot take over a run", "kind", kind, "run", klog.KObj(run))
	subject := &corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: kind, Namespace: run.Namespace, Name: run.Name, UID: run.UID}
	a.Recorder.Event(subject, corev1.EventTypeWarning, "TakeoverFailed",
		fmt.Sprintf("Millrace cannot take over this run. Fix the cause, or cancel the run; if that is rejected too, delete it. The cause: %v", cause))
	if run.Spec.Status != cancelledStatus(run.resource) || run.Status.CompletionTime != nil {
		return nil
	}
	for _, dependent := range run.owned {
		if err := a.stop(ctx, dependent); err != nil {
			return err
		}
	}
	conditions := run.Status.Conditions
	conditions.Set(crds.Condition{
		Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: run.Spec.Status, Message: fmt.Sprintf("%s %q was cancelled", kind, run.Name),
	}, time.Now())
	return send(ctx, a.patchRequest(run).SubResource("status"), run, map[string]any{
		"metadata": map[string]any{"resourceVersion": run.ResourceVersion},
		"status":   map[string]any{"conditions": conditions, "completionTime": metav1.Now()},
	})
}

// stop cancels or deletes an object of a cancelled run. A PVC stays if the garbage collector will delete it with the run.
func (a *Adopter) stop(ctx context.Context, o *object) error {
	switch status := cancelledStatus(o.resource); {
	case o.Status.CompletionTime != nil, o.resource == claims && len(o.OwnerReferences) > 0:
		return nil
	case status != "":
		return send(ctx, a.patchRequest(o), o, map[string]any{"metadata": map[string]any{"uid": o.UID}, "spec": map[string]any{"status": status}})
	default:
		request := a.client(o.resource).Delete().Namespace(o.Namespace).Resource(o.resource).Name(o.Name).SetHeader("Content-Type", "application/json")
		return send(ctx, request, o, metav1.NewPreconditionDeleteOptions(string(o.UID)))
	}
}
