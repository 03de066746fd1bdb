package fields

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
)

// canonicalName returns the declared spelling of a field name, or "" if the field is unknown.
func (s structInfo) canonicalName(name string, ignoreCase bool) string {
	if _, ok := s.jsonFields[name]; ok {
		return name
	}
	if i := slices.IndexFunc(s.sortedNames, func(known string) bool { return ignoreCase && strings.EqualFold(known, name) }); i >= 0 {
		return s.sortedNames[i]
	}
	return ""
}

// correctCase renames fields that differ from their declared names only in case. If an object has
// several spellings of one field, they are merged in sorted order, as Tekton's decoder does.
func (c *fieldChecker) correctCase(members map[string]any, s structInfo, fldPath *field.Path) {
	corrected, spelling := map[string]any{}, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		canonical := s.canonicalName(name, true)
		if canonical == "" {
			continue
		}
		if earlier, duplicate := corrected[canonical]; duplicate && !reflect.DeepEqual(earlier, members[name]) {
			text := fmt.Sprintf("%q overrides %q, because both set this field: keep only %q", name, spelling[canonical], canonical)
			if c.warn(finding.Other, fldPath.Child(canonical), text); c.isStoredObject {
				c.reject(finding.Other, field.Forbidden(fldPath.Child(canonical), text))
			}
		}
		corrected[canonical], spelling[canonical] = mergeJSON(corrected[canonical], members[name]), name
		delete(members, name)
	}
	maps.Copy(members, corrected)
	c.Changed = true
}

// mergeJSON merges later into earlier, as encoding/json does when it decodes both into the same
// variable. It modifies both arguments.
func mergeJSON(earlier, later any) any {
	switch earlier := earlier.(type) {
	case map[string]any:
		if later, ok := later.(map[string]any); ok {
			for name, value := range later {
				earlier[name] = mergeJSON(earlier[name], value)
			}
			return earlier
		}
	case []any:
		later, _ := later.([]any)
		for i := range min(len(earlier), len(later)) {
			later[i] = mergeJSON(earlier[i], later[i])
		}
	}
	return later
}
