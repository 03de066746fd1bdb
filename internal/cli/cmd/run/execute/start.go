package execute

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/cmd/run/secrets"
	"millrace/internal/cli/cmd/run/upload"
	"millrace/internal/cli/runspec"
)

// needsSetUp reports whether the run must stay pending until the command has created something for it.
func (e *execution) needsSetUp() bool { return e.plan.NeedsExec() || len(e.plan.Secrets) > 0 }

// create sets e.run.
func (e *execution) create(ctx context.Context) error {
	run := e.newRun(e.plan.Run)
	err := e.helpers.CheckFilesKept(ctx, run, runspec.Workspaces(run)) // a run that was exported from the cluster may still bind the PVC of its upload
	if err == nil && e.plan.NeedsExec() {
		err = e.client.CheckExec(ctx)
	}
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	if len(e.plan.Uploads) > 0 {
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUpload: upload.NewID(), crds.LabelUploading: "true"}))
	}
	if e.queuedByKueue, err = e.isQueuedByKueue(ctx, run); err != nil {
		return err
	}
	if e.queuedByKueue { // even without an upload, because Kueue may admit the run before its Secrets and PVCs exist
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUploading: "true"}))
	}
	if needsDefinition(e.plan, run) {
		run.SetLabels(labels.Merge(run.GetLabels(), labels.Set{crds.LabelUploading: crds.UploadingAwaitsRepository}))
	}
	if e.run, err = e.client.CreateRun(ctx, run); err != nil {
		return fmt.Errorf("create %s: %w", runspec.Kind(run), err)
	}
	e.Printf("Created %s\n", runspec.Name(e.run))
	if e.queuedByKueue {
		e.Printf("-- The run starts only after Kueue has admitted it\n")
	}
	return nil
}

// newRun returns a copy of run that can be created.
func (e *execution) newRun(run runspec.Run) runspec.Run {
	meta := metav1.ObjectMeta{Namespace: e.client.Namespace, GenerateName: run.GetGenerateName(), Labels: run.GetLabels(), Annotations: run.GetAnnotations()}
	switch run := run.(type) {
	case *crds.PipelineRun:
		spec := run.Spec
		if e.needsSetUp() {
			spec.Status = crds.PipelineRunSpecStatusPending
		}
		return &crds.PipelineRun{TypeMeta: run.TypeMeta, ObjectMeta: meta, Spec: spec}
	case *crds.TaskRun:
		spec := run.Spec
		if e.needsSetUp() {
			spec.Status = crds.TaskRunSpecStatusPending
		}
		return &crds.TaskRun{TypeMeta: run.TypeMeta, ObjectMeta: meta, Spec: spec}
	default:
		panic("not a run")
	}
}

// needsDefinition reports whether the choice between a PVC and a registry depends on a Pipeline or Task that is not in the local files.
func needsDefinition(p *plan.Plan, run metav1.Object) bool {
	var refers bool
	switch run := run.(type) {
	case *crds.PipelineRun:
		refers = run.Spec.PipelineRef != nil
	case *crds.TaskRun:
		refers = run.Spec.TaskRef != nil
	}
	_, decided := run.GetAnnotations()[crds.AnnotationWorkspaceRepository]
	if !refers || decided || runspec.IsRerun(run) {
		return false
	}
	return slices.ContainsFunc(runspec.Bindings(run), func(b crds.WorkspaceBinding) bool { return b.VolumeClaimTemplate != nil && p.Transfers(b.Name) })
}

// start sets up the pending run, and starts it. If that fails or is interrupted, it deletes the run.
func (e *execution) start(ctx context.Context) error {
	err := e.helpers.CheckFilesKept(ctx, e.run, runspec.Workspaces(e.run)) // again, now that the run keeps later runs from taking over the PVCs
	if err == nil && e.needsSetUp() {
		err = e.setUp(ctx)
	}
	if err == nil {
		return nil
	}
	if kind, deleteErr := runspec.Kind(e.run), e.client.DeleteRun(ctx, e.run); deleteErr != nil {
		e.helpers.Printf("%s %s did not start, and could not be deleted: %v\nTo delete it and its PVCs:\n  kubectl delete %s %[2]s %[5]s\n",
			kind, e.run.GetName(), deleteErr, strings.ToLower(kind), e.client.ScopeFlags())
	} else {
		e.helpers.Printf("Deleted %s, which had not started\n", runspec.Name(e.run))
	}
	return err
}

func (e *execution) setUp(ctx context.Context) error {
	if err := e.awaitEngine(ctx); err != nil {
		return err
	}
	hasRunName := e.resolveDirectories()
	registry, err := e.uploader.RegistryOf(ctx, e.run)
	if err != nil {
		return err
	}
	volumes := e.uploader.Volumes
	if err = volumes.Bind(ctx, e.run, registry); apierrors.IsBadRequest(err) && e.run.GetLabels()[crds.LabelEngine] != "" {
		if hasRunName { // the copy of the run would have another name
			return errors.New("while Tekton's webhook admits the runs, the directory of an upload cannot depend on the run's name; use a fixed directory")
		}
		volumes.BindingsFixed = true
		err = e.recreate(ctx)
	}
	if err != nil {
		return err
	}
	if err := secrets.Create(ctx, e.client, e.run, e.plan.Secrets); err != nil {
		return err
	}
	if err := volumes.Create(ctx, e.run); err != nil {
		return err
	}
	inputs, err := e.uploader.Upload(ctx, e.run, registry)
	if err != nil {
		return err
	}
	if err := e.uploader.OpenTaskDirectories(ctx, e.run); err != nil {
		return err
	}
	if err := e.endPending(ctx, inputs); err != nil {
		return fmt.Errorf("start the run, unless it was cancelled: %w", err)
	}
	e.uploader.Sent().Save(e.run.GetLabels()[crds.LabelUpload])
	volumes.Sweep(ctx)
	return nil
}

// endPending lets the run start, and sets crds.AnnotationWorkspaceInputs unless inputs is empty.
func (e *execution) endPending(ctx context.Context, inputs string) error {
	escape := strings.NewReplacer("/", "~1").Replace
	var operations []cluster.PatchOperation
	if !e.queuedByKueue {
		operations = []cluster.PatchOperation{
			{"op": "test", "path": "/spec/status", "value": runspec.Kind(e.run) + "Pending"}, // keeps a cancellation that arrived during the upload
			{"op": "remove", "path": "/spec/status"},
		}
	}
	if e.run.GetLabels()[crds.LabelUploading] != "" {
		operations = append(operations, cluster.PatchOperation{"op": "remove", "path": "/metadata/labels/" + escape(crds.LabelUploading)})
	}
	if inputs != "" {
		annotation := "/metadata/annotations/" + escape(crds.AnnotationWorkspaceInputs)
		operations = append(operations, cluster.PatchOperation{"op": "add", "path": annotation, "value": inputs})
	}
	return e.client.PatchRun(ctx, e.run, operations...)
}
