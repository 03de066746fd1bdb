package variables

import (
	"encoding/json"
	"maps"

	"millrace/crds"
)

// readBindingDefaults decodes the annotation crds.AnnotationBindingDefaults. It returns nil if the annotation is missing or malformed.
func readBindingDefaults(annotations map[string]string) (defaults map[string]string) {
	if raw := annotations[crds.AnnotationBindingDefaults]; raw == "" || json.Unmarshal([]byte(raw), &defaults) != nil {
		return nil
	}
	return defaults
}

// SetBindingDefaults stores param defaults in a child run's annotations, for ApplyBindingDefaults to read. The arguments child and parent
// are the two runs' annotations. The argument own holds the defaults of the parent's Pipeline, which override those that the parent inherited.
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

// ApplyBindingDefaults replaces $(params.NAME) in a child run's workspace bindings with the default that an enclosing Pipeline declares.
// It reads the defaults from annotations. It skips a param that has a string value in v.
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
