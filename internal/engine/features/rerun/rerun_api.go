package rerun

import (
	"context"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile/call"
)

// A loader reads the earlier run that a run reuses.
type loader struct{ *pipelinerun.Pass }

// observeRerun reads a rerun's source run, unless the rerun has already stored what it takes from there.
func observeRerun(ctx context.Context, p *pipelinerun.Pass) (loaded bool, err error) {
	r, s := loader{p}, &snapshot{Annotations: map[string]string{}}
	if !rerunplan.Requested(p.Run) || rerunplan.IsRerun(p.Run) {
		return false, nil
	}
	p.Notes.Put(s)
	if rerunplan.NeedsRequester(p.Run) {
		s.CopyOf, err = r.findDashboardOriginal(ctx, p.Run)
		if s.CopyOf == "" && err == nil {
			s.CopyOf, err = r.findForeignSource(ctx)
		}
		return true, err
	}
	if errs := validation.Annotations(crds.KindPipelineRun, p.Run.Annotations); len(errs) > 0 {
		s.Failure = failure.Invalid("%s", failure.Summarize(errs))
		return true, nil
	}
	problem, err := r.snapshotSourceRun(ctx, s)
	if problem != "" {
		s.Failure = failure.New(crds.PipelineRunReasonRerunUnavailable, "%s: cannot reuse PipelineRun %q: %s",
			crds.AnnotationRerunOf, p.Run.Annotations[crds.AnnotationRerunOf], problem)
	}
	return true, err
}

// findDashboardOriginal returns the name of the run that the Tekton Dashboard copied to create run,
// if both have the same rerun-of annotation. Otherwise it returns "".
func (r loader) findDashboardOriginal(ctx context.Context, run *crds.PipelineRun) (string, error) {
	name := run.Labels[crds.LabelDashboardRerunOf]
	if len(utilvalidation.IsDNS1123Subdomain(name)) > 0 {
		return "", nil
	}
	switch copied, err := r.API.GetPipelineRun(ctx, r.Named(name)); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return "", fmt.Errorf("get the original PipelineRun of a Tekton Dashboard rerun: %w", err)
	case copied.Annotations[crds.AnnotationRerunOf] == run.Annotations[crds.AnnotationRerunOf]:
		return name, nil
	}
	return "", nil
}

// findForeignSource returns the name of the source run if a run of Pipelines-as-Code must not reuse it, or else "". Such a run
// executes every task, as a copy of a rerun does.
func (r loader) findForeignSource(ctx context.Context) (string, error) {
	own := r.Origin()
	if own.Creator != origin.PAC || len(validation.Annotations(crds.KindPipelineRun, r.Run.Annotations)) > 0 {
		return "", nil
	}
	source, _, err := r.getSourceRun(ctx, r.Run)
	if source == nil {
		return "", err
	}
	earlier := origin.Of(source, source.Status.Annotations)
	if own.Source == earlier.Source {
		return "", nil
	}
	r.Warn(runwarning.NotReused,
		fmt.Sprintf("every task runs, because the origin of PipelineRun %q is %q, and this run's is %q", source.Name, earlier, own))
	return source.Name, nil
}

// snapshotSourceRun records what a rerun takes from its source run. It reads from the API server,
// because a stale cache could make the rerun repeat a task that succeeded.
func (r loader) snapshotSourceRun(ctx context.Context, s *snapshot) (problem string, err error) {
	run := r.Run
	source, problem, err := r.getSourceRun(ctx, run)
	if source == nil {
		return problem, err
	}
	r.SetDefaultResolver(source)
	if name := rerunplan.DifferingField(run.Spec, source.Spec); name != "" {
		return "spec." + name + " differs; copy it unchanged", nil
	}
	own, earlier := r.Origin(), origin.Of(source, source.Status.Annotations)
	if own.Creator == origin.PAC && own.Source != earlier.Source { // the run was created with a request for reuse; see findForeignSource
		return fmt.Sprintf("its origin is %q, and this run's is %q", earlier, own) + "; remove the annotation", nil
	}
	d, problem, err := r.decide(ctx, source, rerunplan.Decide, func(kind string, ref crds.ResolverRef) (string, error) {
		version, outcome, err := resolveVersion(ctx, r.Pass, kind, ref)
		if outcome.Pending {
			s.Pending = append(s.Pending, outcome)
		}
		return version, err
	})
	if problem != "" || err != nil || len(s.Pending) > 0 {
		return problem, err
	}
	maps.Copy(s.Annotations, own.Continuing(earlier).Record())
	if d.Obstacle != "" { // the rerun becomes an ordinary run; see rerunplan.Requested
		s.Annotations = withObstacle(s.Annotations, source.Name, d.Obstacle)
		return "", nil
	}
	annotations, err := d.annotations(source)
	maps.Copy(s.Annotations, annotations)
	s.Claims = d.claims()
	return "", err
}

func (r loader) getSourceRun(ctx context.Context, run *crds.PipelineRun) (source *crds.PipelineRun, problem string, err error) {
	source, err = r.API.GetPipelineRun(ctx, r.Named(run.Annotations[crds.AnnotationRerunOf]))
	switch {
	case apierrors.IsNotFound(err), err == nil && source.DeletionTimestamp != nil:
		return nil, "it does not exist in this namespace or is being deleted" + rerunplan.RerunAll, nil
	case err != nil:
		return nil, "", fmt.Errorf("get the PipelineRun that is being rerun: %w", err)
	}
	if err := rerunplan.Check(source); err != nil {
		return nil, err.Error(), nil //nolint:nilerr // this problem fails the rerun; it is not a reconcile error
	}
	return source, "", nil
}

// shareClaim makes a rerun take over a PVC.
type shareClaim struct{ Claim *metav1.PartialObjectMetadata }

func (a shareClaim) String() string { return "add an owner to PVC " + a.Claim.Name }

func (a shareClaim) Perform(ctx context.Context, p *pipelinerun.Pass) (replan bool, err error) {
	err = takeOver(ctx, p, a.Claim)
	isTemporary := apierrors.IsConflict(err) || apierrors.IsUnauthorized(err)
	if err != nil && call.IsAnswer(err) && !isTemporary {
		notes.Get[*snapshot](p.Notes).Failure = failure.New(crds.PipelineRunReasonRerunUnavailable, "%s: cannot become an owner of PVC %q: %v",
			crds.AnnotationRerunOf, a.Claim.Name, err)
		return true, nil
	}
	return false, err
}

// takeOver makes the run the PVC's last run, and an owner, so that the PVC outlives the source run. The patch has a
// resourceVersion, so only one of two simultaneous runs succeeds. The other then runs every task.
func takeOver(ctx context.Context, p *pipelinerun.Pass, claim *metav1.PartialObjectMetadata) error {
	metadata := map[string]any{"annotations": map[string]string{crds.AnnotationLastRun: lastRunValue(p.Run)}}
	// If the PVC has no owners, a user orphaned it in order to keep it.
	if owners := claim.OwnerReferences; len(owners) > 0 && !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == p.Run.UID }) {
		owner := runinfo.OwnerReference(p.Run)
		owner.Controller = nil
		metadata["ownerReferences"] = append(slices.Clip(owners), owner)
	}
	return p.API.PatchObject(ctx, claim, metadata)
}
