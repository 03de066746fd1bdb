package reuse

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
	"millrace/internal/objectstate"
	"millrace/internal/rerunplan"
)

// A decision is what a run takes from its source, whether it is a rerun or has a reuse key.
type decision struct {
	rerun.Verdict

	plan rerun.Plan
}

// A remoteVersioner returns the version of a definition from a resolver.
type remoteVersioner func(kind string, ref crds.ResolverRef) (string, error)

// decide selects the tasks of source to reuse, and verifies them. problem says why source is unavailable.
func (r loader) decide(ctx context.Context, source *crds.PipelineRun, remoteVersion remoteVersioner) (d decision, problem string, err error) {
	facts := rerun.Facts{Run: r.Run, Child: r.newChildGetter(ctx), PodTemplate: r.Config.PodTemplate}
	facts.Version = func(kind, name string) (string, error) {
		if ref, ok := rerun.RemoteRef(name); ok {
			return remoteVersion(kind, ref)
		}
		return readVersion(ctx, r.API.Reuse.RESTClient(), r.Run.Namespace, kind, name)
	}
	if d.plan, err = rerun.Decide(source, facts.Child); err == nil {
		facts.Claims, err = r.findClaims(ctx, source)
	}
	if err == nil {
		d.Verdict, err = rerun.Verify(source, d.plan, facts)
	}
	if errors.As(err, new(rerun.UnavailableError)) || errors.As(err, new(rerun.UploadError)) {
		return d, err.Error(), nil
	}
	return d, "", err
}

// annotations returns the status annotations that store the decision.
func (d decision) annotations(source *crds.PipelineRun) (map[string]string, error) {
	annotations, err := rerun.Annotations(source, d.plan, concurrency.Strip)
	annotations = pure.Merged(annotations, d.Reads.Record())
	for workspace, claim := range d.Claims {
		annotations[crds.StatusClaimOf+workspace] = claim.Name
	}
	return annotations, err
}

// claims returns the PVCs to take over. The order is fixed, so that the first one decides between two simultaneous runs.
func (d decision) claims() []*metav1.PartialObjectMetadata {
	return pure.Map(slices.Sorted(maps.Keys(d.Claims)), func(workspace string) *metav1.PartialObjectMetadata { return d.Claims[workspace] })
}

func (r loader) newChildGetter(ctx context.Context) rerun.Getter {
	return rerun.ReadOnce(func(kind, name string) (*rerun.Record, error) {
		c, err := r.GetChild(ctx, kind, name)
		if apierrors.IsNotFound(err) {
			return nil, nil // see rerun.Getter
		} else if err != nil {
			return nil, err
		}
		return &rerun.Record{Object: c.Object, Status: c.Status, Reason: c.Reason, Cancelled: c.Cancelled, Params: c.Params, Results: c.Results}, nil
	})
}

// findClaims returns the PVC of each workspace of source that has one.
func (r loader) findClaims(ctx context.Context, source *crds.PipelineRun) (map[string]*metav1.PartialObjectMetadata, error) {
	claimNames, f := claimsByWorkspace(source, r.PlannerConfig())
	if f != nil {
		return nil, rerun.UnavailableError(f.Message + rerun.RerunAll)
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
			return nil, rerun.UnavailableError(fmt.Sprintf("PVC %q of workspace %q has been deleted", name, b.Name) + rerun.RerunAll)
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
		return rerun.Unchecked, out, err
	case out.Document == nil:
		return rerun.Unreadable, out, err
	default:
		return objectstate.DocumentDigest(out.Document.Raw), out, err
	}
}
