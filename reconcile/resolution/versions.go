package resolution

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/conversion"
	"millrace/crds/fields"
)

// toCurrentVersion converts a document to the API version that package crds implements.
func toCurrentVersion(raw []byte, kind, version string) ([]byte, error) {
	if kind == crds.KindStepAction && (version == "v1alpha1" || version == crds.VersionStepActions) {
		return raw, nil
	}
	var tree map[string]any
	if err := kjson.Unmarshal(raw, &tree); err != nil {
		return nil, err
	}
	var rejected error
	visitSpec(tree["spec"], field.NewPath("spec"), func(p specObject) {
		if rejected = cmp.Or(rejected, checkWorkspaceUsageFields(p)); version != crds.Version {
			rejected = cmp.Or(rejected, checkV1beta1Convertible(p))
		}
	})
	if rejected != nil {
		return nil, rejected
	}
	if version == crds.Version {
		visitSpec(tree["spec"], field.NewPath("spec"), func(p specObject) {
			maps.DeleteFunc(p.fields, func(name string, value any) bool { return fields.SignedByTkn(p.containerKind, name, value) })
		})
		return json.Marshal(tree)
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

// checkWorkspaceUsageFields rejects unknown fields in a container's workspaces. The strict decoder misses
// them, because crds.WorkspaceUsage has a custom JSON decoder.
func checkWorkspaceUsageFields(p specObject) error {
	if p.containerKind == "" {
		return nil
	}
	entries, _ := p.fields["workspaces"].([]any)
	for i, entry := range entries {
		members, _ := entry.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(members)) {
			if name != "name" && name != "mountPath" {
				return fmt.Errorf("%s: unknown field %.63q: use name and mountPath", p.path.Child("workspaces").Index(i), name)
			}
		}
	}
	return nil
}

// checkV1beta1Convertible rejects invalid v1beta1 fields that the conversion to v1 could silently drop.
func checkV1beta1Convertible(p specObject) error {
	list, isList := p.fields["resources"].([]any)
	switch {
	case p.containerKind != "" && p.fields["computeResources"] != nil:
		return fmt.Errorf("%s: unknown field: use resources in v1beta1", p.path.Child("computeResources"))
	case p.containerKind == "" && p.fields["resources"] != nil && (!isList || len(list) > 0):
		return fmt.Errorf("%w: %s: PipelineResources were removed: use workspaces and params", ErrInvalid, p.path.Child("resources"))
	}
	for _, name := range []string{"taskRef", "pipelineRef"} {
		if ref, _ := p.fields[name].(map[string]any); ref["bundle"] != nil && ref["bundle"] != "" {
			return fmt.Errorf("%w: %s: bundle was removed: use resolver: bundles with the params bundle, name and kind", ErrInvalid, p.path.Child(name, "bundle"))
		}
	}
	return nil
}

// A specObject is one JSON object in a Task or Pipeline: the spec itself, a pipeline task, a step,
// a sidecar or the stepTemplate.
type specObject struct {
	fields        map[string]any
	path          *field.Path
	containerKind string // "Step", "Sidecar" or "StepTemplate"; empty if the object is not a container
}

// visitSpec calls visit for a Task's or Pipeline's spec, and for each task and container in it.
func visitSpec(value any, path *field.Path, visit func(specObject)) {
	spec, ok := value.(map[string]any)
	if !ok {
		return
	}
	visit(specObject{spec, path, ""})
	if template, ok := spec["stepTemplate"].(map[string]any); ok {
		visit(specObject{template, path.Child("stepTemplate"), "StepTemplate"})
	}
	for _, list := range []string{"steps", "sidecars", "tasks", "finally"} {
		items, _ := spec[list].([]any)
		for i, item := range items {
			members, _ := item.(map[string]any)
			itemPath := path.Child(list).Index(i)
			visit(specObject{members, itemPath, map[string]string{"steps": "Step", "sidecars": "Sidecar"}[list]})
			visitSpec(members["taskSpec"], itemPath.Child("taskSpec"), visit)
			visitSpec(members["pipelineSpec"], itemPath.Child("pipelineSpec"), visit)
		}
	}
}
