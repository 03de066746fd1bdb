package local

import (
	"context"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
)

// This file handles a cluster that Millrace shares with Tekton. There, only a run with crds.LabelEngine is Millrace's, and
// Tekton's webhook admits it.

// awaitEngine returns an error unless the run is handled by a controller that supports the plan. That is certain if Millrace admitted
// the run. Otherwise awaitEngine waits for crds.LabelEngine, which Millrace adds before it writes any status.
func (s *Session) awaitEngine(ctx context.Context, run metav1.Object) error {
	if run.GetLabels()[crds.LabelEngine] != "" || s.admittedByMillrace(ctx, run) {
		return nil
	}
	start := time.Now()
	return poll(ctx, s, kindOf(run), run.GetName(), func(state *runState) (bool, error) {
		switch {
		case state.Labels[crds.LabelEngine] != "":
			run.SetLabels(state.Labels)
			run.SetAnnotations(state.Annotations) // with the cluster's default repository
			return true, nil
		case len(state.Status.Conditions) == 0 && time.Since(start) < firstStatusTimeout:
			return false, nil
		default:
			return false, fmt.Errorf("the cluster's controller does not support -w ./DIR, --out and --debug; if it is Tekton, use a namespace "+
				"with the label %s=%s, and if it is Millrace, upgrade it to this command's version", crds.LabelEngine, crds.EngineMillrace)
		}
	})
}

// admittedByMillrace reports whether admission preserves the annotation that stops Tekton Chains from signing a run. The webhooks of
// Tekton and of older releases remove that annotation. If run does not need the annotation, a dry run of a TaskRun tests for this.
func (s *Session) admittedByMillrace(ctx context.Context, run metav1.Object) bool {
	if len(s.plan.sources) > 0 || s.plan.debug {
		return run.GetAnnotations()[crds.AnnotationChainsSigned] != ""
	}
	probe := &crds.TaskRun{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun},
		ObjectMeta: metav1.ObjectMeta{GenerateName: "probe-", Annotations: map[string]string{crds.AnnotationDebug: "true"}},
		Spec:       crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "probe"}},
	}
	crds.PreventSigning(probe.Annotations)
	request := s.runRequest(s.API.Post(), crds.KindTaskRun).Param("dryRun", metav1.DryRunAll).WarningHandler(rest.NoWarnings{})
	probe, err := create(ctx, request, probe, crds.KindTaskRun)
	return err != nil || probe.Annotations[crds.AnnotationChainsSigned] != "" // a rejected probe is no evidence against Millrace
}

// recreate replaces a pending run with a copy under a new name, because Tekton's webhook rejects any change of its
// workspaces. The old name may be in use for a while, since Tekton Chains and Results add finalizers.
func (s *Session) recreate(ctx context.Context, run metav1.Object) (err error) {
	old := run.GetName()
	if err := s.deleteRun(ctx, run); err != nil {
		return err
	}
	switch run := run.(type) {
	case *crds.PipelineRun:
		err = createInPlace(ctx, s, run, &crds.PipelineRun{TypeMeta: run.TypeMeta, ObjectMeta: metadataOfCopy(run), Spec: run.Spec})
	case *crds.TaskRun:
		err = createInPlace(ctx, s, run, &crds.TaskRun{TypeMeta: run.TypeMeta, ObjectMeta: metadataOfCopy(run), Spec: run.Spec})
	default:
		err = errors.New("not a run")
	}
	if err != nil {
		return err
	}
	s.printf("Replaced %s %s with %s, which binds its own PVCs\n", kindOf(run), old, run.GetName())
	return nil
}

// metadataOfCopy keeps crds.LabelEngine, so that the copy of an upload goes to Millrace at once.
func metadataOfCopy(run metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: run.GetNamespace(), GenerateName: run.GetGenerateName(), Labels: run.GetLabels(), Annotations: run.GetAnnotations()}
}

// createInPlace creates replacement, and overwrites run with the result.
func createInPlace[T any, R interface {
	*T
	metav1.Object
}](ctx context.Context, s *Session, run R, replacement *T) error {
	// An interrupt must not cancel the request, because the new name would be lost.
	request := s.runRequest(s.API.Post(), kindOf(run)).WarningHandler(rest.NoWarnings{})
	created, err := create(context.WithoutCancel(ctx), request, replacement, kindOf(run))
	if err == nil {
		*run = *created
	}
	return err
}
