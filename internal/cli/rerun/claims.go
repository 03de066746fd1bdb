package rerun

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/variables"
)

func hasVariables(s string) bool { return strings.Contains(s, "$(") }

// possiblePVCNames returns the names that the PVC behind a workspace binding can have.
func possiblePVCNames(source *crds.PipelineRun, b crds.WorkspaceBinding) []string {
	switch {
	case crds.StoredRegistryWorkspaces(source).Find(b.Name) != nil:
	case b.VolumeClaimTemplate != nil:
		name := cmp.Or(source.Status.Annotations[crds.StatusClaimOf+b.Name], placement.ClaimName(source.UID, b))
		return []string{name, placement.TektonClaimName(source.UID, b)}
	case b.PersistentVolumeClaim != nil:
		v := variables.New()
		v.SetParams(variables.Values(source.Status.PipelineSpec.Params, source.Spec.Params))
		if name := v.Text(b.PersistentVolumeClaim.ClaimName); !hasVariables(name) {
			return []string{name}
		}
	}
	return nil
}

// findClaims returns the PVC of each workspace of source that has one, or a rerunplan.UnavailableError if one has been deleted.
func (p *Preview) findClaims(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) (map[string]*metav1.PartialObjectMetadata, error) {
	claims := map[string]*metav1.PartialObjectMetadata{}
	for _, b := range source.Spec.Workspaces {
		names := possiblePVCNames(source, b)
		mayExist := func(name string) bool {
			claim, err := cluster.Get[metav1.PartialObjectMetadata](ctx, client, cluster.ResourceClaims, name)
			if apierrors.IsNotFound(err) {
				return false
			} else if err != nil {
				p.warnf("cannot check whether PVC %q exists: %v", name, err)
				claim = &metav1.PartialObjectMetadata{Name: name}
			}
			claims[b.Name] = claim
			return claim.DeletionTimestamp == nil
		}
		if len(names) > 0 && !slices.ContainsFunc(names, mayExist) {
			return nil, rerunplan.UnavailableError(fmt.Sprintf("PVC %q of workspace %q has been deleted", names[0], b.Name) + rerunplan.RerunAll)
		}
	}
	return claims, nil
}
