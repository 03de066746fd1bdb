package fields

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// find returns the canonical name of a field, or "" if it is unknown.
func (s structInfo) find(name string, ignoreCase bool) string {
	if _, ok := s.members[name]; ok {
		return name
	}
	if i := slices.IndexFunc(s.names, func(known string) bool { return ignoreCase && strings.EqualFold(known, name) }); i >= 0 {
		return s.names[i]
	}
	return ""
}

// correctCase gives fields their canonical names. Several spellings of one field get
// Tekton's value: its decoder reads them in the API server's order, which is sorted.
func (c *checker) correctCase(members map[string]any, s structInfo, fldPath *field.Path) {
	corrected, spelling := map[string]any{}, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		canonical := s.find(name, true)
		if canonical == "" {
			continue
		}
		if earlier, duplicate := corrected[canonical]; duplicate && !reflect.DeepEqual(earlier, members[name]) {
			text := fmt.Sprintf("%q overrides %q, because both set this field: keep only %q", name, spelling[canonical], canonical)
			if c.warn(fldPath.Child(canonical), text); c.stored {
				c.addError(&c.Rejected, field.Forbidden(fldPath.Child(canonical), text))
			}
		}
		corrected[canonical], spelling[canonical] = overlay(corrected[canonical], members[name]), name
		delete(members, name)
	}
	maps.Copy(members, corrected)
	c.Changed = true
}

// overlay mimics encoding/json decoding later into a variable that holds earlier. It modifies both.
func overlay(earlier, later any) any {
	switch earlier := earlier.(type) {
	case map[string]any:
		if later, ok := later.(map[string]any); ok {
			for name, value := range later {
				earlier[name] = overlay(earlier[name], value)
			}
			return earlier
		}
	case []any:
		later, _ := later.([]any)
		for i := range min(len(earlier), len(later)) {
			later[i] = overlay(earlier[i], later[i])
		}
	}
	return later
}
