package fields

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// find returns the field that a name refers to, or "".
func (s shape) find(name string, ignoreCase bool) string {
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
func (c *checker) correctCase(members map[string]any, s shape, at *field.Path) {
	corrected, spelling := map[string]any{}, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(members)) {
		canonical := s.find(name, true)
		if canonical == "" {
			continue
		}
		if earlier, twice := corrected[canonical]; twice && !reflect.DeepEqual(earlier, members[name]) {
			text := fmt.Sprintf("%q overrides %q, because both set this field: keep only %q", name, spelling[canonical], canonical)
			if c.warn(at.Child(canonical), text); c.stored {
				c.add(&c.Rejected, field.Forbidden(at.Child(canonical), text))
			}
		}
		corrected[canonical], spelling[canonical] = overlay(corrected[canonical], members[name]), name
		delete(members, name)
	}
	maps.Copy(members, corrected)
	c.Changed = true
}

// overlay returns the result of decoding later into a variable that holds earlier, as
// encoding/json does it. It modifies both.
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
