package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/reconcile"
)

// The controller ignores CustomRuns that refer to any other kind.
const (
	apiVersion = "example.dev/v1"
	kind       = "Wait"
)

// waitReconciler reconciles CustomRuns. It reads from the cache and writes to the API server.
type waitReconciler struct {
	runs   *indexer.Indexer
	gate   *reconcile.Gate
	client rest.Interface
}

func (w *waitReconciler) reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	run, ok, err := indexer.Read[crds.CustomRun](w.runs).Get(key)
	if !ok || err != nil {
		return reconcile.Result{}, err
	}
	status, requeueAfter := planStatus(&run, time.Now())
	if status == nil {
		return reconcile.Result{RequeueAfter: requeueAfter}, nil
	}
	err = w.patchStatus(ctx, key, run.ResourceVersion, status)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return reconcile.Result{Requeue: apierrors.IsConflict(err)}, nil // the cache is stale, and a watch event will follow
	}
	return reconcile.Result{RequeueAfter: requeueAfter}, err
}

// patchStatus uses resourceVersion as a precondition. The gate then delays the key's next reconcile
// until the cache shows the write.
func (w *waitReconciler) patchStatus(ctx context.Context, key types.NamespacedName, resourceVersion string, status *crds.CustomRunStatus) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]string{"resourceVersion": resourceVersion}, "status": status})
	if err != nil {
		return fmt.Errorf("encode the status: %w", err)
	}
	raw, err := w.client.Patch(types.MergePatchType).Namespace(key.Namespace).Resource(crds.ResourceCustomRuns).Name(key.Name).
		SubResource("status").Body(patch).Do(ctx).Raw()
	if err != nil {
		return fmt.Errorf("patch status of CustomRun: %w", err)
	}
	var written metav1.PartialObjectMetadata
	if err := json.Unmarshal(raw, &written); err != nil {
		return fmt.Errorf("decode the status patch response: %w", err)
	}
	w.gate.Wrote(key, w.runs, written.ResourceVersion)
	return nil
}

// planStatus returns the run's new status, or nil for no change, and a requeue delay. It does no
// I/O.
func planStatus(run *crds.CustomRun, now time.Time) (status *crds.CustomRunStatus, requeueAfter time.Duration) {
	ref := run.Spec.CustomRef
	if ref == nil || ref.APIVersion != apiVersion || ref.Kind != kind || run.IsDone() || run.DeletionTimestamp != nil {
		return nil, 0
	}
	startTime := run.Status.StartTime
	if startTime == nil {
		timestamp := metav1.NewTime(now.Truncate(time.Second))
		startTime = &timestamp
	}
	duration, err := durationParam(run.Spec.Params)
	deadline := startTime.Add(duration)
	switch {
	case run.IsCancelled():
		return statusWithCondition(run, startTime, corev1.ConditionFalse, "CustomRunCancelled", string(run.Spec.StatusMessage), now), 0
	case err != nil:
		return statusWithCondition(run, startTime, corev1.ConditionFalse, "BadDuration", err.Error(), now), 0
	case !now.Before(deadline):
		status = statusWithCondition(run, startTime, corev1.ConditionTrue, "Waited", "waited for "+duration.String(), now)
		status.Results = []crds.CustomRunResult{{Name: "until", Value: deadline.UTC().Format(time.RFC3339)}}
		return status, 0
	case run.Status.StartTime == nil:
		return statusWithCondition(run, startTime, corev1.ConditionUnknown, "Waiting", "waiting for "+duration.String(), now), deadline.Sub(now)
	default:
		return nil, deadline.Sub(now)
	}
}

func durationParam(params crds.Params) (time.Duration, error) {
	for _, param := range params {
		if param.Name == "duration" {
			return time.ParseDuration(param.Value.StringVal)
		}
	}
	return 0, fmt.Errorf("param %q is missing; set it to the time to wait, such as 90s", "duration")
}

func statusWithCondition(run *crds.CustomRun, startTime *metav1.Time, state corev1.ConditionStatus,
	reason, message string, now time.Time) *crds.CustomRunStatus {
	status := run.Status
	status.StartTime = startTime
	status.ObservedGeneration = run.Generation
	status.Conditions.Set(crds.Condition{Type: crds.ConditionSucceeded, Status: state, Reason: reason, Message: message}, now)
	if state != corev1.ConditionUnknown {
		timestamp := metav1.NewTime(now.Truncate(time.Second))
		status.CompletionTime = &timestamp
	}
	return &status
}
