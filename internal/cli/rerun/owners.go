package rerun

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/cluster"
	"millrace/internal/formats/pac"
)

var (
	// perRunSecret matches the quoted name of a Secret that "millrace run --secret" or Pipelines-as-Code has created.
	perRunSecret = regexp.MustCompile(`"([a-z0-9.-]+` + crds.LocalSecretInfix + `[a-z0-9]{10}|` + pac.GitSecretPrefix + `[a-z0-9]+)"`)
	// secretField matches, in JSON, a field of a workspace, volume, variable or pod template that names a Secret.
	secretField = regexp.MustCompile(`"(?:secretName|(?:secret|secretRef|secretKeyRef|imagePullSecrets)":\[?\{"name)":"([a-z0-9.-]+)"`)
)

// ShareInputs makes a rerun an additional owner of the PVCs and Secrets that its source uses and owns, so that they outlive the source.
// The controller does the same for the PVCs that it has created.
func ShareInputs(ctx context.Context, client *cluster.Client, source *crds.PipelineRun, rerun metav1.Object) (warnings []string) {
	type input struct{ kind, name string }
	var inputs []input
	for _, b := range source.Spec.Workspaces {
		if claim := b.PersistentVolumeClaim; claim != nil && !hasVariables(claim.ClaimName) {
			inputs = append(inputs, input{"PersistentVolumeClaim", claim.ClaimName})
		}
	}
	spec, _ := json.Marshal([]any{source.Spec, source.Status.PipelineSpec}) //nolint:errchkjson // the value was decoded from JSON
	for _, match := range slices.Concat(perRunSecret.FindAllSubmatch(spec, -1), secretField.FindAllSubmatch(spec, -1)) {
		if secret := (input{"Secret", string(match[1])}); !slices.Contains(inputs, secret) {
			inputs = append(inputs, secret)
		}
	}
	for _, in := range inputs {
		resource := strings.ToLower(in.kind) + "s"
		stored, err := cluster.Get[metav1.PartialObjectMetadata](ctx, client, resource, in.name)
		// An object that the user may not read is probably not the source's own, unless its name shows that.
		isProbablyForeign := apierrors.IsForbidden(err) && !perRunSecret.MatchString(strconv.Quote(in.name))
		isForeign := err == nil && !slices.ContainsFunc(stored.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == source.UID })
		if apierrors.IsNotFound(err) || isProbablyForeign || isForeign {
			continue
		}
		if err == nil {
			patch := fmt.Sprintf(`[{"op":"add","path":"/metadata/ownerReferences/-","value":{"apiVersion":%q,"kind":%q,"name":%q,"uid":%q}}]`,
				crds.APIVersion, crds.KindPipelineRun, rerun.GetName(), rerun.GetUID())
			err = client.API.Patch(types.JSONPatchType).Namespace(client.Namespace).Resource(resource).Name(in.name).Body([]byte(patch)).Do(ctx).Error()
		}
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("do not delete %s before the rerun completes, because it alone owns %s %s: %v",
				source.Name, in.kind, in.name, err))
		}
	}
	return warnings
}
