package runclient

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/kubetext"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/secretmarks"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// Run is *crds.TaskRun or *crds.PipelineRun.
type Run[T any] interface {
	*T
	metav1.Object
	Succeeded() crds.Condition
	HasStarted() bool
	IsDone() bool
}

// Runs reads and patches the runs of one kind.
type Runs[T any, R Run[T]] struct {
	*Tracker

	Kind string
	// Cached reads a whole run from the cache. Head reads only the fields that are needed to mark
	// an undecodable run as failed.
	Cached, Head func(types.NamespacedName) (T, bool, error)
	Get          func(context.Context, types.NamespacedName) (R, error)
	Patch        func(context.Context, types.NamespacedName, []byte) (resourceVersion string, err error)
	Completed    func(types.NamespacedName, R)

	// Recorder, Warned and Started may be nil.
	Recorder call.Recorder
	Warned   func(runwarning.Reason)
	Started  func(types.NamespacedName)
}

// Read returns a run from the cache, or from the API server if fromServer is set. The run is nil if
// it does not exist. For an undecodable run, Read returns the result of Head and the decode error.
func (s *Runs[T, R]) Read(ctx context.Context, key types.NamespacedName, fromServer bool) (run R, unreadable, err error) {
	if !fromServer {
		cached, ok, err := s.Cached(key)
		switch {
		case !ok:
			return nil, nil, nil
		case err != nil:
			return s.readUndecodable(key, err)
		}
		return &cached, nil, nil
	}
	run, err = s.Get(ctx, key)
	switch _, undecodable := errors.AsType[*call.UnreadableError](err); {
	case apierrors.IsNotFound(err):
		s.Gate.Clear(key)
		uid, _, _ := s.Known(key)
		s.markDeleted(key, uid)
		return nil, nil, nil
	case undecodable:
		return s.readUndecodable(key, err)
	case err != nil:
		return nil, nil, fmt.Errorf("get %s: %w", s.Kind, err)
	}
	s.Store.SetDeletion(key, nil)
	s.Gate.Wrote(key, s.Cache, run.GetResourceVersion()) // the next reconcile waits for the cache to catch up
	return run, nil, nil
}

func (s *Runs[T, R]) readUndecodable(key types.NamespacedName, reason error) (run R, unreadable, err error) {
	head, ok, err := s.Head(key)
	if err != nil {
		return nil, nil, fmt.Errorf("read %s: %w", s.Kind, errors.Join(reason, err))
	}
	if !ok {
		return nil, nil, nil
	}
	return &head, reason, nil
}

// PatchMetadata adds labels and annotations on the API server, and updates run to match.
func (s *Runs[T, R]) PatchMetadata(ctx context.Context, key types.NamespacedName, run R, labels, annotations map[string]string) error {
	patch, err := metadataPatch(labels, annotations, run.GetResourceVersion())
	if err != nil {
		return err
	}
	version, err := s.Patch(ctx, key, patch)
	if err != nil {
		return err
	}
	s.Gate.Wrote(key, s.Cache, version)
	run.SetResourceVersion(version)
	run.SetLabels(collect.Merged(run.GetLabels(), labels))
	run.SetAnnotations(collect.Merged(run.GetAnnotations(), annotations))
	return nil
}

// StatusWritten records a successful status write, emits Kubernetes events and calls the hooks.
func (s *Runs[T, R]) StatusWritten(key types.NamespacedName, before, after R, conditionsBefore crds.Conditions) {
	s.Gate.Wrote(key, s.Cache, after.GetResourceVersion())
	if old, had := conditionsBefore.Get(crds.ConditionSucceeded); !had || old != after.Succeeded() {
		if !had && after.IsDone() { // emit Started even for a run that fails immediately, because tools wait for that event
			s.Event(after, corev1.EventTypeNormal, "Started", "")
		}
		eventType, reason, message := conditionEvent(had, after.Succeeded())
		s.Event(after, eventType, reason, message)
	}
	if !before.HasStarted() && after.HasStarted() && s.Started != nil {
		s.Started(key)
	}
	if !before.IsDone() && after.IsDone() {
		s.Completed(key, after)
	}
}

// ActionFailed is like WriteFailed. If a webhook is missing, it also says so in an Event, because the run's status may be the write that fails.
func (s *Runs[T, R]) ActionFailed(key types.NamespacedName, run R, verb string, err error) (reconcile.Result, error) {
	if kubetext.IsWebhookUnavailable(err) {
		s.Event(run, corev1.EventTypeWarning, "WriteBlocked", fmt.Sprintf("cannot %s: %v", verb, err))
	}
	return s.WriteFailed(key, run.GetUID(), verb, err)
}

// Event emits a Kubernetes event about a run, with the run's secrets hidden. It does nothing without a Recorder.
func (s *Runs[T, R]) Event(run R, eventType, reason, message string) {
	if s.Recorder != nil {
		s.Recorder.Event(&corev1.ObjectReference{
			APIVersion: crds.APIVersion, Kind: s.Kind, Namespace: run.GetNamespace(), Name: run.GetName(),
			UID: run.GetUID(), ResourceVersion: run.GetResourceVersion(),
		}, eventType, reason, secretmarks.Parse(run.GetAnnotations()[crds.AnnotationSecretMarks]).Hide(message))
	}
}
