package variables

import (
	"encoding/json"
	"maps"

	"millrace/crds"
)

// readBindingDefaults returns nil if the annotation is missing or malformed. The references that it would resolve then stay as written.
func readBindingDefaults(annotations map[string]string) (defaults map[string]string) {
	if raw := annotations[crds.AnnotationBindingDefaults]; raw == "" || json.Unmarshal([]byte(raw), &defaults) != nil {
		return nil
	}
	return defaults
}

// SetBindingDefaults annotates a child with its parent's binding defaults, overridden by own.
func SetBindingDefaults(child, parent, own map[string]string) {
	defaults := map[string]string{}
	maps.Copy(defaults, readBindingDefaults(parent))
	maps.Copy(defaults, own)
	if len(defaults) == 0 {
		return
	}
	if raw, err := json.Marshal(defaults); err == nil {
		child[crds.AnnotationBindingDefaults] = string(raw)
	}
}

// ApplyBindingDefaults replaces the references in a child's bindings for which v has no string.
func ApplyBindingDefaults(annotations map[string]string, v Set, bindings []crds.WorkspaceBinding) ([]crds.WorkspaceBinding, error) {
	defaults := readBindingDefaults(annotations)
	maps.DeleteFunc(defaults, func(name, _ string) bool {
		_, known := v.lookup(name)
		return known
	})
	if len(defaults) == 0 {
		return bindings, nil
	}
	return Apply(New().Marked().With(defaults), bindings)
}
