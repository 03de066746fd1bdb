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

// awaitEngine checks that the run's controller is Millrace, in a version that supports -w ./DIR, --out and --debug. That is certain if Millrace's
// webhook admitted the run. Otherwise awaitEngine waits for the label crds.LabelEngine, which Millrace adds before it writes any status.
func (s *Session) awaitEngine(ctx context.Context, run metav1.Object) error {
	if run.GetLabels()[crds.LabelEngine] != "" || s.admittedByMillrace(ctx, run) {
		return nil
	}
	start := time.Now()
	return poll(ctx, s, kindOf(run), run.GetName(), func(state *runState) (bool, error) {
		switch {
		case state.Labels[crds.LabelEngine] != "":
			run.SetLabels(state.Labels)
			run.SetAnnotations(state.Annotations) // these now include the cluster's default OCI repository for workspace files
			return true, nil
		case len(state.Status.Conditions) == 0 && time.Since(start) < firstStatusTimeout:
			return false, nil
		default:
			return false, fmt.Errorf("the cluster's controller does not support -w ./DIR, --out and --debug; if it is Tekton, use a namespace "+
				"with the label %s=%s, and if it is Millrace, upgrade it to this command's version", crds.LabelEngine, crds.EngineMillrace)
		}
	})
}

// admittedByMillrace reports whether Millrace's webhook admitted run. That webhook keeps crds.AnnotationChainsSigned, while those of Tekton and of older
// Millrace releases remove it. Only a run with uploads or --debug has the annotation, so for other runs this function submits a dry-run TaskRun with it.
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
	return err != nil || probe.Annotations[crds.AnnotationChainsSigned] != "" // if the dry run fails, assume that the webhook is Millrace's
}

// recreate replaces a pending run with a copy, because Tekton's webhook rejects any update to a run's workspaces. The copy gets
// a new name, because the finalizers of Tekton Chains and Results can delay the old run's deletion.
func (s *Session) recreate(ctx context.Context, run metav1.Object) (err error) {
	old := run.GetName()
	s.plan.recreated = true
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

// metadataOfCopy returns the metadata for a copy of run. It keeps crds.LabelEngine, so that Millrace handles the copy from the start.
func metadataOfCopy(run metav1.Object) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: run.GetNamespace(), GenerateName: run.GetGenerateName(), Labels: run.GetLabels(), Annotations: run.GetAnnotations()}
}

// createInPlace creates the object replacement in the cluster, and overwrites *run with the API server's response.
func createInPlace[T any, R interface {
	*T
	metav1.Object
}](ctx context.Context, s *Session, run R, replacement *T) error {
	// Ignore Ctrl-C during this request. Without the response, the new run's generated name would be unknown.
	request := s.runRequest(s.API.Post(), kindOf(run)).WarningHandler(rest.NoWarnings{})
	created, err := create(context.WithoutCancel(ctx), request, replacement, kindOf(run))
	if err == nil {
		*run = *created
	}
	return err
}
