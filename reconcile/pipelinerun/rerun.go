package pipelinerun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilvalidation "k8s.io/apimachinery/pkg/util/validation"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/origin"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/failure"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/pipelinerun/internal/runinfo"
	"millrace/reconcile/rerun"
	"millrace/reconcile/resolution"
)

// RanPipeline reports whether pipeline, once substituted, equals the run's status.pipelineSpec. It
// ignores descriptions, which the status may omit.
func RanPipeline(run *crds.PipelineRun, pipeline *crds.Pipeline) bool {
	spec := planner.Substituted(run, &pipeline.Spec)
	return spec != nil && call.Same(spec.WithoutDescriptions(), run.Status.PipelineSpec.WithoutDescriptions())
}

// A rerunSourceLoader reads the earlier run that a rerun reuses. Package rerun decides what to
// reuse.
type rerunSourceLoader struct {
	parts             *Parts
	definitions       definitionLoader
	pvcsAndAssistants pvcAndAssistantManager
}

// observe reads a rerun's source run. If the rerun has already copied it, observe loads that copy.
func (r rerunSourceLoader) observe(ctx context.Context, o *observation) (err error) {
	if rerun.IsRerun(o.Run) {
		o.Snapshot = nil
		return r.loadSourcePipeline(ctx, o)
	}
	o.Snapshot = &planner.Snapshot{Annotations: map[string]string{}}
	if rerun.NeedsRequester(o.Run) {
		if o.Snapshot.CopyOf, err = r.findDashboardOriginal(ctx, o.Run); o.Snapshot.CopyOf == "" && err == nil {
			o.Snapshot.CopyOf, err = r.findForeignSource(ctx, o)
		}
		return err
	}
	if errs := validation.Annotations(crds.KindPipelineRun, o.Run.Annotations); len(errs) > 0 {
		o.Snapshot.Failure = failure.Invalid("%s", failure.Summarize(errs))
		return nil
	}
	problem, err := r.snapshotSourceRun(ctx, o)
	if problem != "" {
		o.Snapshot.Failure = failure.New(crds.PipelineRunReasonRerunUnavailable, "%s: cannot reuse PipelineRun %q: %s",
			crds.AnnotationRerunOf, o.Run.Annotations[crds.AnnotationRerunOf], problem)
	}
	return err
}

// findDashboardOriginal returns the name of the run that the Tekton Dashboard copied to create run,
// if both have the same rerun-of annotation. Otherwise it returns "".
func (r rerunSourceLoader) findDashboardOriginal(ctx context.Context, run *crds.PipelineRun) (string, error) {
	name := run.Labels[rerun.LabelDashboardRerunOf]
	if len(utilvalidation.IsDNS1123Subdomain(name)) > 0 {
		return "", nil
	}
	switch copied, err := r.parts.Client.GetPipelineRun(ctx, types.NamespacedName{Namespace: run.Namespace, Name: name}); {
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
func (r rerunSourceLoader) findForeignSource(ctx context.Context, o *observation) (string, error) {
	own := o.Origin()
	if own.Creator != origin.PAC || len(validation.Annotations(crds.KindPipelineRun, o.Run.Annotations)) > 0 {
		return "", nil
	}
	source, _, err := r.getSourceRun(ctx, o.Run)
	if source == nil {
		return "", err
	}
	earlier := origin.Of(source, source.Status.Annotations)
	if own.Source == earlier.Source {
		return "", nil
	}
	r.definitions.recordEvent(o.Run, corev1.EventTypeWarning, "NotReused",
		fmt.Sprintf("every task runs, because the origin of PipelineRun %q is %q, and this run's is %q", source.Name, earlier, own))
	return source.Name, nil
}

// snapshotSourceRun records what a rerun takes from its source run. It reads from the API server,
// because a stale cache could make the rerun repeat a task that succeeded.
func (r rerunSourceLoader) snapshotSourceRun(ctx context.Context, o *observation) (problem string, err error) {
	run, s := o.Run, o.Snapshot
	source, problem, err := r.getSourceRun(ctx, run)
	if source == nil {
		return problem, err
	}
	setDefaultResolver(source, o.config)
	if name := rerun.DifferingField(run.Spec, source.Spec); name != "" {
		return "spec." + name + " differs; copy it unchanged", nil
	}
	own, earlier := o.Origin(), origin.Of(source, source.Status.Annotations)
	if own.Creator == origin.PAC && own.Source != earlier.Source { // the run was created with a request for reuse; see findForeignSource
		return fmt.Sprintf("its origin is %q, and this run's is %q", earlier, own) + "; remove the annotation", nil
	}
	plan, problem, err := r.decide(ctx, o, source, r.newChildGetter(ctx, source.Namespace), s)
	if problem != "" || err != nil {
		return problem, err
	}
	if ref := runinfo.PipelineRef(source); ref != nil && ref.Resolver != "" && o.config.canStoreDefinitions {
		if doc, ok, err := r.definitions.resolutionScope(o).ReadPin(ctx, source.UID, crds.KindPipeline, ref.ResolverRef); err != nil {
			return "", err
		} else if ok {
			s.StoredPipeline = &doc
		}
	}
	// Read the source run again. If it was deleted meanwhile, garbage collection may have deleted
	// its stored Pipeline before the read above.
	if current, problem, err := r.getSourceRun(ctx, run); current == nil {
		return problem, err
	}
	annotations, err := rerun.Annotations(source, plan, concurrency.Strip)
	maps.Copy(s.Annotations, annotations)
	maps.Copy(s.Annotations, own.Continuing(earlier).Record())
	return "", err
}

// decide returns which tasks of source to reuse, and adds the PVCs of source to s.
func (r rerunSourceLoader) decide(ctx context.Context, o *observation, source *crds.PipelineRun, get rerun.Getter, s *planner.Snapshot,
) (plan rerun.Plan, problem string, err error) {
	claims, f := planner.ClaimsByWorkspace(source, o.config.plannerConfig())
	if f != nil {
		return plan, f.Message + rerun.RerunAll, nil
	}
	plan, err = rerun.Decide(source, get)
	if unavailable := rerun.UnavailableError(""); errors.As(err, &unavailable) {
		return plan, unavailable.Error(), nil
	} else if err != nil {
		return plan, "", err
	}
	problem, err = r.findSourcePVCs(ctx, source, claims, s)
	return plan, problem, err
}

func (r rerunSourceLoader) getSourceRun(ctx context.Context, run *crds.PipelineRun) (source *crds.PipelineRun, problem string, err error) {
	source, err = r.parts.Client.GetPipelineRun(ctx, types.NamespacedName{Namespace: run.Namespace, Name: run.Annotations[crds.AnnotationRerunOf]})
	switch {
	case apierrors.IsNotFound(err), err == nil && source.DeletionTimestamp != nil:
		return nil, "it does not exist in this namespace or is being deleted" + rerun.RerunAll, nil
	case err != nil:
		return nil, "", fmt.Errorf("get the PipelineRun that is being rerun: %w", err)
	case r.parts.Objects == nil:
		return nil, "this controller has no ObjectClient" + rerun.RerunAll, nil
	}
	if err := rerun.Check(source); err != nil {
		return nil, err.Error(), nil //nolint:nilerr // this problem fails the rerun; it is not a reconcile error
	}
	return source, "", nil
}

// newChildGetter returns a Getter that reads each child once.
func (r rerunSourceLoader) newChildGetter(ctx context.Context, namespace string) rerun.Getter {
	read := map[[2]string]*rerun.Record{}
	return func(kind, name string) (*rerun.Record, error) {
		record, ok := read[[2]string{kind, name}]
		if ok {
			return record, nil
		}
		c, err := getChild(ctx, r.parts.Client, types.NamespacedName{Namespace: namespace, Name: name}, kind)
		if err == nil {
			record = &rerun.Record{Object: c.object, Status: c.Status, Reason: c.Reason, Cancelled: c.Cancelled, Params: c.params, Results: c.results}
		} else if !apierrors.IsNotFound(err) {
			return nil, err
		}
		read[[2]string{kind, name}] = record
		return record, nil
	}
}

func (r rerunSourceLoader) findSourcePVCs(ctx context.Context, source *crds.PipelineRun, claims map[string]string, s *planner.Snapshot,
) (problem string, err error) {
	for _, b := range source.Spec.Workspaces {
		name, ok := claims[b.Name]
		if !ok || expand.HasVariables(name) {
			continue
		}
		names := []string{name}
		if b.VolumeClaimTemplate != nil {
			names = append(names, coschedule.TektonClaimName(source.UID, b))
		}
		switch claim, found, err := r.pvcsAndAssistants.findFirstExisting(ctx, planner.KindPVC, source.Namespace, names...); {
		case err != nil:
			return "", err
		case !found || claim.DeletionTimestamp != nil:
			return fmt.Sprintf("PVC %q of workspace %q has been deleted", name, b.Name) + rerun.RerunAll, nil
		case b.VolumeClaimTemplate != nil:
			s.Annotations[crds.StatusClaimOf+b.Name], s.Claims = claim.Name, append(s.Claims, claim)
		}
	}
	return "", nil
}

// loadSourcePipeline loads the pipeline that a rerun copied from its source run. The copy has no
// signature, so the original Pipeline is also loaded and verified with the current policies.
func (r rerunSourceLoader) loadSourcePipeline(ctx context.Context, o *observation) error {
	var copied rerun.SourcePipeline
	if err := json.Unmarshal([]byte(o.Run.Status.Annotations[crds.StatusSourcePipeline]), &copied); err != nil {
		o.Lookup.Err = fmt.Errorf("status.annotations[%s] was modified: %w; create the rerun again", crds.StatusSourcePipeline, err)
		return nil
	}
	if err := r.definitions.loadPipeline(ctx, o); err != nil {
		return err
	}
	original, ref := o.Pipeline, o.Run.Spec.PipelineRef
	remote := ref != nil && ref.Resolver != ""
	if remote && (o.Lookup.Pending || !shouldResolvePipeline(o.Run)) {
		return nil // the remote Pipeline is still being resolved, or the run is pending or cancelled
	}
	o.Pipeline = &crds.Pipeline{ObjectMeta: copied.Metadata(original, ref == nil), Spec: copied.Pipeline.Spec}
	switch lookup := o.Lookup; {
	case !remote:
		o.Lookup = resolution.Outcome{} // the rerun has its own copy of the pipeline, so an error in reading the original does not matter
	case lookup.Pinned, sameDigest(lookup.Source, copied.RefSource):
		o.Lookup.Source = copied.RefSource
	default:
		return r.verifyCopiedPipeline(ctx, o, copied)
	}
	return nil
}

func sameDigest(a, b *crds.RefSource) bool {
	return a != nil && b != nil && len(a.Digest) > 0 && maps.Equal(a.Digest, b.Digest)
}

// verifyCopiedPipeline is used when the original remote Pipeline has changed or is gone. It
// verifies the rerun's copy as an unsigned document, which passes only if no policy requires a
// signature.
func (r rerunSourceLoader) verifyCopiedPipeline(ctx context.Context, o *observation, copied rerun.SourcePipeline) (err error) {
	source := copied.RefSource
	if source == nil { // the source run recorded no provenance
		source = o.Lookup.Source
	}
	o.Lookup = resolution.Outcome{Source: copied.RefSource}
	if r.parts.Resolution.Verify == nil {
		return nil
	}
	raw, err := json.Marshal(crds.Pipeline{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipeline},
		ObjectMeta: metav1.ObjectMeta{Name: copied.Pipeline.Name}, Spec: copied.Pipeline.Spec,
	})
	if err != nil {
		return err
	}
	o.Lookup.Verdict, err = r.parts.Resolution.Verify(ctx, resolution.Document{Namespace: o.Run.Namespace, Kind: crds.KindPipeline, Raw: raw, Source: source})
	if o.Lookup.Rejected != nil {
		o.Lookup.Rejected = fmt.Errorf("cannot verify the original run's Pipeline because that version is no longer available%s: %w",
			rerun.RerunAll, o.Lookup.Rejected)
	}
	return err
}

func (m pvcAndAssistantManager) addRunAsPVCOwner(ctx context.Context, o *observation, claim *metav1.PartialObjectMetadata) (replan bool, err error) {
	err = m.addOwner(ctx, claim, o.Run)
	if err != nil && call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err) {
		o.Snapshot.Failure = failure.New(crds.PipelineRunReasonRerunUnavailable, "%s: cannot become an owner of PVC %q: %v",
			crds.AnnotationRerunOf, claim.Name, err)
		return true, nil
	}
	return false, err
}

func (m pvcAndAssistantManager) addOwner(ctx context.Context, claim *metav1.PartialObjectMetadata, run *crds.PipelineRun) error {
	owner := runinfo.OwnerReference(run)
	owner.Controller = nil
	return m.parts.Objects.PatchObject(ctx, claim, map[string]any{"ownerReferences": append(slices.Clip(claim.OwnerReferences), owner)})
}
