package rerun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/resolution"
	"millrace/internal/formats/objectstate"
)

// A decision is what a run takes from its source, whether it is a rerun or has a reuse key.
type decision struct {
	rerunplan.Verdict

	plan rerunplan.Plan
}

// A remoteVersioner returns the version of a definition from a resolver.
type remoteVersioner func(kind string, ref crds.ResolverRef) (string, error)

// A selector is rerunplan.Decide or rerunplan.DecideRetest.
type selector func(source *crds.PipelineRun, get rerunplan.Getter) (rerunplan.Plan, error)

// decide selects the tasks of source to reuse, and verifies them. problem says why source is unavailable.
func (r loader) decide(ctx context.Context, source *crds.PipelineRun, selectTasks selector, remoteVersion remoteVersioner,
) (d decision, problem string, err error) {
	facts := rerunplan.Facts{Run: r.Run, Child: r.newChildGetter(ctx), PodTemplate: r.Config.PodTemplate}
	facts.Version = func(kind, name string) (string, error) {
		if ref, ok := rerunplan.RemoteRef(name); ok {
			return remoteVersion(kind, ref)
		}
		return readVersion(ctx, r.API.Core(), r.Run.Namespace, kind, name)
	}
	if d.plan, err = selectTasks(source, facts.Child); err == nil {
		facts.Claims, err = r.findClaims(ctx, source)
	}
	if err == nil {
		d.Verdict, err = rerunplan.Verify(source, d.plan, facts)
	}
	if errors.As(err, new(rerunplan.UnavailableError)) || errors.As(err, new(rerunplan.UploadError)) {
		return d, err.Error(), nil
	}
	return d, "", err
}

// annotations returns the status annotations that store the decision.
func (d decision) annotations(source *crds.PipelineRun) (map[string]string, error) {
	annotations, err := rerunplan.Annotations(source, d.plan)
	annotations = collect.Merged(annotations, d.Reads.Record())
	for workspace, claim := range d.Claims {
		annotations[crds.StatusClaimOf+workspace] = claim.Name
	}
	return annotations, err
}

// storesDecision reports whether a status annotation is one that decision.annotations returns.
func storesDecision(annotation string) bool {
	return strings.HasPrefix(annotation, crds.StatusClaimOf) || slices.Contains([]string{
		crds.StatusOrigin, crds.AnnotationWorkspaceInputs, crds.StatusSourceHadChains, crds.StatusSourcePipeline, crds.StatusReused,
		crds.StatusRepeated, crds.StatusReads,
	}, annotation)
}

// claims returns the PVCs to take over. The order is fixed, so that the first one decides between two simultaneous runs.
func (d decision) claims() []*metav1.PartialObjectMetadata {
	return collect.Map(slices.Sorted(maps.Keys(d.Claims)), func(workspace string) *metav1.PartialObjectMetadata { return d.Claims[workspace] })
}

func (r loader) newChildGetter(ctx context.Context) rerunplan.Getter {
	return rerunplan.ReadOnce(func(kind, name string) (*rerunplan.Record, error) {
		c, err := r.GetChild(ctx, kind, name)
		if apierrors.IsNotFound(err) {
			return nil, nil // see rerunplan.Getter
		} else if err != nil {
			return nil, err
		}
		return &rerunplan.Record{Object: c.Object, Status: c.Status, Reason: c.Reason, Cancelled: c.Cancelled, Params: c.Params, Results: c.Results}, nil
	})
}

// findClaims returns the PVC of each workspace of source that has one.
func (r loader) findClaims(ctx context.Context, source *crds.PipelineRun) (map[string]*metav1.PartialObjectMetadata, error) {
	claimNames, f := claimsByWorkspace(source, r.PlannerConfig())
	if f != nil {
		return nil, rerunplan.UnavailableError(f.Message + rerunplan.RerunAll)
	}
	claims := map[string]*metav1.PartialObjectMetadata{}
	for _, b := range source.Spec.Workspaces {
		name, ok := claimNames[b.Name]
		if !ok || expand.HasVariables(name) {
			continue
		}
		names := []string{name}
		if b.VolumeClaimTemplate != nil {
			names = append(names, placement.TektonClaimName(source.UID, b))
		}
		claim, found, err := r.FindFirstExisting(ctx, planner.KindPVC, names...)
		if err != nil {
			return nil, err
		} else if !found || claim.DeletionTimestamp != nil {
			return nil, rerunplan.UnavailableError(fmt.Sprintf("PVC %q of workspace %q has been deleted", name, b.Name) + rerunplan.RerunAll)
		}
		claims[b.Name] = claim
	}
	return claims, nil
}

// resolveVersion returns the version of what a resolver returns now. While it is fetching, the outcome is pending.
func resolveVersion(ctx context.Context, p *pipelinerun.Pass, kind string, ref crds.ResolverRef) (version string, out resolution.Outcome, err error) {
	switch scope := comparisonScope(p); kind {
	case crds.KindPipeline:
		_, out, err = resolution.Lookup(ctx, scope, kind, ref, p.GetPipeline)
	case crds.KindTask:
		_, out, err = resolution.Lookup(ctx, scope, kind, ref, p.GetTask)
	default:
		_, out, err = resolution.Lookup(ctx, scope, kind, ref, stepActionFinder(p))
	}
	switch {
	case out.Pending: // the caller decides again later; until then, the other fetches can start too
		return rerunplan.Unchecked, out, err
	case out.Document == nil:
		return rerunplan.Unreadable, out, err
	default:
		return objectstate.DocumentDigest(out.Document.Raw), out, err
	}
}
