package resolution

import (
	"cmp"
	"encoding/json"
	"fmt"

	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/conversion"
)

// toCurrentVersion returns a document in the version of the Go types.
func toCurrentVersion(raw []byte, kind, version string) ([]byte, error) {
	if kind == crds.KindStepAction && (version == "v1alpha1" || version == crds.VersionStepActions) {
		return raw, nil
	}
	var tree map[string]any
	if err := kjson.Unmarshal(raw, &tree); err != nil {
		return nil, err
	}
	if version == crds.Version {
		visitSpec(tree["spec"], field.NewPath("spec"), dropSigningLeftovers)
		return json.Marshal(tree)
	}
	var rejected error
	visitSpec(tree["spec"], field.NewPath("spec"), func(p part) { rejected = cmp.Or(rejected, checkConvertible(p)) })
	if rejected != nil {
		return nil, rejected
	}
	if tree["metadata"] == nil {
		tree["metadata"] = map[string]any{}
	}
	converted, err := conversion.Convert(tree, conversion.V1)
	if err != nil {
		return nil, err
	}
	return json.Marshal(converted)
}

// dropSigningLeftovers removes the empty v1beta1 fields that tkn adds when it signs a v1 document.
func dropSigningLeftovers(p part) {
	if resources, ok := p.fields["resources"].(map[string]any); ok && len(resources) == 0 && p.isContainer {
		delete(p.fields, "resources")
	}
	if p.isContainer && p.fields["name"] == "" { // a stepTemplate has no name in v1
		delete(p.fields, "name")
	}
}

// checkConvertible rejects the v1beta1 fields that Tekton rejects and that conversion could drop.
func checkConvertible(p part) error {
	switch {
	case p.isContainer && p.fields["computeResources"] != nil:
		return fmt.Errorf("%s: unknown field: use resources in v1beta1", p.path.Child("computeResources"))
	case !p.isContainer && p.fields["resources"] != nil:
		return fmt.Errorf("%w: %s: PipelineResources were removed: use workspaces and params", ErrInvalid, p.path.Child("resources"))
	default:
		return nil
	}
}

// A part is a spec, a pipeline task, or a container: a step, sidecar or stepTemplate.
type part struct {
	fields      map[string]any
	path        *field.Path
	isContainer bool
}

// visitSpec calls visit for the JSON of a Task's or Pipeline's spec, and for each part in it.
func visitSpec(value any, path *field.Path, visit func(part)) {
	spec, ok := value.(map[string]any)
	if !ok {
		return
	}
	visit(part{spec, path, false})
	if template, ok := spec["stepTemplate"].(map[string]any); ok {
		visit(part{template, path.Child("stepTemplate"), true})
	}
	for _, list := range []string{"steps", "sidecars", "tasks", "finally"} {
		items, _ := spec[list].([]any)
		for i, item := range items {
			fields, _ := item.(map[string]any)
			at := path.Child(list).Index(i)
			visit(part{fields, at, list == "steps" || list == "sidecars"})
			visitSpec(fields["taskSpec"], at.Child("taskSpec"), visit)
			visitSpec(fields["pipelineSpec"], at.Child("pipelineSpec"), visit)
		}
	}
}
