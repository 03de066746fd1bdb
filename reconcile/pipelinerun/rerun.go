package pipelinerun

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
	"millrace/internal/runs/reuse"
	"millrace/internal/runs/runcopy"
	"millrace/reconcile/call"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/resolution"
	"millrace/reconcile/variables"
)

// A rerun reads its source once, even if it is pending or will be queued. It becomes an
// owner of the source's PVCs and copies the rest into status annotations: those of package
// reuse, and this one, which holds a sourcePipeline until the run starts.
const annotationPipeline = "millrace.dev/source-pipeline"

type sourcePipeline struct {
	Pipeline  crds.Pipeline   `json:"pipeline"`
	RefSource *crds.RefSource `json:"refSource,omitempty"`
}

// A snapshot is what a rerun takes from its source.
type snapshot struct {
	annotations map[string]string
	claims      []*metav1.PartialObjectMetadata
	pinned      *resolution.Document // the source's remote Pipeline
	refusal     *refusal
	copyOf      string // see findCopied
}

func isRerun(run *crds.PipelineRun) bool { return reuse.IsRerun(run) }

// origin returns the values of $(context.pipelineRun.name) and uid. A rerun keeps its
// source's, because the stored pipeline and the paths in its workspaces contain them.
func origin(run *crds.PipelineRun) (string, types.UID) { return reuse.Origin(run) }

// observeRerun reads the source, or the pipeline that was copied from it.
func (r *Reconciler) observeRerun(ctx context.Context, o *observation) (err error) {
	if isRerun(o.Run) {
		o.Snapshot = nil
		return r.loadSourcePipeline(ctx, o)
	}
	o.Snapshot = &snapshot{annotations: map[string]string{}}
	if lacksRequester(o.Run) {
		o.Snapshot.copyOf, err = r.findCopied(ctx, o.Run)
		return err
	}
	if errs := validation.Annotations(crds.KindPipelineRun, o.Run.Annotations); len(errs) > 0 {
		o.Snapshot.refusal = invalid("%s", words(errs))
		return nil
	}
	problem, err := r.takeSnapshot(ctx, o)
	if problem != "" {
		o.Snapshot.refusal = refused(crds.PipelineRunReasonRerunUnavailable, "%s: cannot reuse PipelineRun %q: %s",
			crds.AnnotationRerunOf, o.Run.Annotations[crds.AnnotationRerunOf], problem)
	}
	return err
}

const rerunAll = reuse.RerunAll

// takeSnapshot reads from the API server: a stale cache would repeat a succeeded task.
func (r *Reconciler) takeSnapshot(ctx context.Context, o *observation) (problem string, err error) {
	run, s := o.Run, o.Snapshot
	source, problem, err := r.getSource(ctx, run)
	if source == nil {
		return problem, err
	}
	setDefaultResolver(source, o.config)
	if field := differingField(run.Spec, source.Spec); field != "" {
		return "spec." + field + " differs; copy it unchanged", nil
	}
	loaded := &decision{observation: observation{Run: source}}
	if refused := loaded.load(source.Status.PipelineSpec); refused != nil {
		return refused.message + rerunAll, nil //nolint:nilerr // it fails the rerun, not the reconcile
	}
	plan, err := reuse.Decide(source, r.records(ctx, source.Namespace))
	if unavailable := reuse.UnavailableError(""); errors.As(err, &unavailable) {
		return unavailable.Error(), nil
	} else if err != nil {
		return "", err
	}
	if problem, err := r.findSourceClaims(ctx, loaded, s); problem != "" || err != nil {
		return problem, err
	}
	if ref := pipelineRefOf(source); ref != nil && ref.Resolver != "" && o.config.canPin {
		if doc, ok, err := r.resolutionScope(o).ReadPin(ctx, source.UID, crds.KindPipeline, ref.ResolverRef); err != nil {
			return "", err
		} else if ok {
			s.pinned = &doc
		}
	}
	// The pin may have been missing because the source was deleted a moment ago.
	if again, problem, err := r.getSource(ctx, run); again == nil {
		return problem, err
	}
	return "", s.record(source, plan)
}

func (s *snapshot) record(source *crds.PipelineRun, plan reuse.Plan) error {
	stored := sourcePipeline{Pipeline: crds.Pipeline{Spec: *source.Status.PipelineSpec}}
	stored.Pipeline.Name = source.Labels[labelPipeline]
	stored.Pipeline.Labels, stored.Pipeline.Annotations = runcopy.Metadata(source)
	if source.Status.Provenance != nil {
		stored.RefSource = source.Status.Provenance.RefSource
	}
	name, uid := origin(source)
	s.annotations[reuse.AnnotationOrigin] = name + "/" + string(uid)
	values := map[string]any{annotationPipeline: stored, reuse.AnnotationReused: plan.Reused}
	if repeats := plan.Repeats(); len(repeats) > 0 {
		values[reuse.AnnotationRepeated] = repeats
	}
	for annotation, value := range values {
		raw, err := json.Marshal(value)
		if err != nil {
			return err
		}
		s.annotations[annotation] = string(raw)
	}
	return nil
}

func (r *Reconciler) getSource(ctx context.Context, run *crds.PipelineRun) (source *crds.PipelineRun, problem string, err error) {
	source, err = r.parts.Client.GetPipelineRun(ctx, types.NamespacedName{Namespace: run.Namespace, Name: run.Annotations[crds.AnnotationRerunOf]})
	switch {
	case apierrors.IsNotFound(err), err == nil && source.DeletionTimestamp != nil:
		return nil, "it does not exist in this namespace or is being deleted" + rerunAll, nil
	case err != nil:
		return nil, "", fmt.Errorf("get the source of the rerun: %w", err)
	case r.parts.Objects == nil:
		return nil, "this controller has no ObjectClient" + rerunAll, nil
	}
	if err := reuse.Check(source); err != nil {
		return nil, err.Error(), nil //nolint:nilerr // it fails the rerun, not the reconcile
	}
	return source, "", nil
}

// differingField names a field that the reused work depends on and that is not the source's.
func differingField(rerun, source crds.PipelineRunSpec) string {
	embedded := func(spec crds.PipelineRunSpec) (copied crds.PipelineSpec) {
		if spec.PipelineSpec != nil {
			copied, _ = variables.Apply(variables.New(), *spec.PipelineSpec) // without variables it only copies
			defaulting.Defaults{}.PipelineSpec(&copied)
		}
		return copied
	}
	claims := func(spec crds.PipelineRunSpec) map[string]crds.WorkspaceBinding {
		all := map[string]crds.WorkspaceBinding{}
		for _, b := range spec.Workspaces {
			if b.VolumeClaimTemplate != nil {
				b.VolumeClaimTemplate = &corev1.PersistentVolumeClaim{} // a rerun does not use its content
			}
			if isClaim(b) {
				all[b.Name] = b
			}
		}
		return all
	}
	switch {
	case !call.Same(rerun.PipelineRef, source.PipelineRef):
		return "pipelineRef"
	case !call.Same(embedded(rerun), embedded(source)):
		return "pipelineSpec"
	case !call.Same(variables.Values(nil, rerun.Params), variables.Values(nil, source.Params)):
		return "params"
	case !call.Same(claims(rerun), claims(source)):
		return "workspaces"
	}
	return ""
}

func (r *Reconciler) findSourceClaims(ctx context.Context, source *decision, s *snapshot) (problem string, err error) {
	run := source.Run
	for _, b := range run.Spec.Workspaces {
		names := source.claimsOf([]crds.WorkspacePipelineTaskBinding{{Name: b.Name}})
		if len(names) == 0 || hasVariables(names[0]) {
			continue
		}
		if b.VolumeClaimTemplate != nil {
			names = append(names, coschedule.TektonClaimName(run.UID, b))
		}
		switch claim, found, err := r.findObject(ctx, kindClaim, run.Namespace, names...); {
		case err != nil:
			return "", err
		case !found || claim.DeletionTimestamp != nil:
			return fmt.Sprintf("PVC %q of workspace %q has been deleted", names[0], b.Name) + rerunAll, nil
		case b.VolumeClaimTemplate != nil:
			s.annotations[annotationClaimOf+b.Name], s.claims = claim.Name, append(s.claims, claim)
		}
	}
	return "", nil
}

// shareClaim adds the run to the owners of a PVC, so that the PVC outlives the source.
type shareClaim struct{ Claim *metav1.PartialObjectMetadata }

func (shareClaim) action()          {}
func (a shareClaim) String() string { return "add an owner to PVC " + a.Claim.Name }

func (d *decision) storeSnapshot() Plan {
	if d.Snapshot.refusal != nil {
		return d.withMetadata(d.refuse(d.Snapshot.refusal))
	}
	p := d.annotate("the rerun copies its source", d.Snapshot.annotations)
	if doc := d.Snapshot.pinned; doc != nil && len(d.Refused) == 0 { // without a pin, the rerun resolves again
		p.Actions = slices.Insert(p.Actions, 0, Action(d.pin(pipelineRefOf(d.Run).ResolverRef, *doc)))
	}
	for _, claim := range d.Snapshot.claims {
		// A PVC without owners was orphaned in order to keep it.
		if owners := claim.OwnerReferences; len(owners) > 0 && !slices.ContainsFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == d.Run.UID }) {
			p.Actions = slices.Insert(p.Actions, 0, Action(shareClaim{claim}))
		}
	}
	return p
}

func (r *Reconciler) shareClaim(ctx context.Context, o *observation, claim *metav1.PartialObjectMetadata) (again bool, err error) {
	self := owner(o.Run)
	self.Controller = nil
	err = r.parts.Objects.PatchObject(ctx, claim, map[string]any{"ownerReferences": append(slices.Clip(claim.OwnerReferences), self)})
	if err != nil && call.IsAnswer(err) && !apierrors.IsConflict(err) && !apierrors.IsUnauthorized(err) {
		o.Snapshot.refusal = refused(crds.PipelineRunReasonRerunUnavailable, "%s: cannot become an owner of PVC %q: %v", crds.AnnotationRerunOf, claim.Name, err)
		return true, nil
	}
	return false, err
}
