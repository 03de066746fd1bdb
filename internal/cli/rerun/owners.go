package rerun

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/reconcile/call"
)

// localSecret matches the quoted name of a Secret that "millrace run --secret" has created.
var localSecret = regexp.MustCompile(`"([a-z0-9.-]+` + crds.LocalSecretInfix + `[a-z0-9]{10})"`)

// ShareInputs makes a rerun an additional owner of the PVCs and Secrets that "millrace run" created for its source, so that they outlive the source.
// The controller does the same for the PVCs that it has created.
func ShareInputs(ctx context.Context, api rest.Interface, source *crds.PipelineRun, rerun types.NamespacedName) (warnings []string) {
	type input struct{ kind, name string }
	var inputs []input
	for _, b := range source.Spec.Workspaces {
		if claim := b.PersistentVolumeClaim; claim != nil && !hasVariables(claim.ClaimName) {
			inputs = append(inputs, input{"PersistentVolumeClaim", claim.ClaimName})
		}
	}
	spec, _ := json.Marshal(source.Spec) //nolint:errchkjson // the value was decoded from JSON
	for _, match := range localSecret.FindAllSubmatch(spec, -1) {
		if secret := (input{"Secret", string(match[1])}); !slices.Contains(inputs, secret) {
			inputs = append(inputs, secret)
		}
	}
	for _, in := range inputs {
		object := func(request *rest.Request) *rest.Request {
			return request.AbsPath("/api/v1").Namespace(source.Namespace).Resource(strings.ToLower(in.kind) + "s").Name(in.name)
		}
		stored, err := call.Get[metav1.PartialObjectMetadata](ctx, object(api.Get()), in.kind)
		// A user who may not read PVCs could not have uploaded to one, so the PVC is probably not the source's own.
		if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) && in.kind != "Secret" ||
			err == nil && !slices.ContainsFunc(stored.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == source.UID }) {
			continue
		}
		var owner *crds.PipelineRun
		if err == nil {
			owner, err = getPipelineRun(ctx, api, rerun)
		}
		if err == nil {
			patch := fmt.Sprintf(`[{"op":"add","path":"/metadata/ownerReferences/-","value":{"apiVersion":%q,"kind":%q,"name":%q,"uid":%q}}]`,
				crds.APIVersion, crds.KindPipelineRun, owner.Name, owner.UID)
			err = object(api.Patch(types.JSONPatchType)).Body([]byte(patch)).Do(ctx).Error()
		}
		if err != nil {
			warnings = append(warnings, fmt.Sprintf("do not delete %s before the rerun completes, because it alone owns %s %s: %v",
				source.Name, in.kind, in.name, err))
		}
	}
	return warnings
}
