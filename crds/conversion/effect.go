package conversion

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// WithoutEffect says of an object of V1, as JSON, which fields of its spec it has as
// V1Beta1 alone: they are kept, and mean nothing. One sentence a place, for a warning;
// none for what is no object.
func WithoutEffect(raw []byte) (sentences []string) {
	var object map[string]any
	if !bytes.Contains(raw, []byte("tekton.dev/v1beta1")) || json.Unmarshal(raw, &object) != nil {
		return nil // as a rule, at the first
	}
	for _, f := range tektonFields(object["kind"]) {
		if _, ok := annotationOf(object, f.annotation); ok && f.parent == "spec" {
			sentences = append(sentences, sentence(f.parent, f.field))
		}
	}
	for _, c := range takeKept(object, AnnotationKept) {
		if c.Is["name"] == "" { // Go clients write an empty name in each stepTemplate
			delete(c.Is, "name")
		}
		// What was something else in v1 has its effect as that.
		if len(c.Was) == 0 && len(c.Is) > 0 && len(c.At) > 0 && c.At[0] == "spec" {
			sentences = append(sentences, sentence(spell(c.At), slices.Sorted(maps.Keys(c.Is))...))
		}
	}
	return sentences
}

// Removed returns an error for each field that an object of V1, as JSON, had as V1Beta1
// and that is unsafe to ignore: without it a task would run unguarded, or with another
// ServiceAccount. It also rejects timeout beside timeouts, which conversion would overwrite.
func Removed(raw []byte) field.ErrorList {
	var object map[string]any
	if !bytes.Contains(raw, []byte(AnnotationKept)) || json.Unmarshal(raw, &object) != nil {
		return nil
	}
	var errs field.ErrorList
	for _, c := range takeKept(object, AnnotationKept) {
		for _, f := range []struct{ name, successor string }{{"conditions", "when"}, {"serviceAccountNames", "taskRunSpecs"}} {
			if list, _ := c.Is[f.name].([]any); len(list) > 0 && len(c.At) > 0 && c.At[0] == "spec" {
				errs = append(errs, field.Forbidden(field.NewPath(spell(c.At), f.name), fmt.Sprintf("unknown field %q: it was removed from v1beta1; use %s instead", f.name, f.successor)))
			}
		}
		// Converting back always yields timeouts. It is absent from Was only if the original had it too.
		if _, added := c.Was["timeouts"]; object["kind"] == crds.KindPipelineRun && spell(c.At) == "spec" && c.Is["timeout"] != nil && !added {
			errs = append(errs, field.Forbidden(field.NewPath("spec", "timeout"), "must not be set together with timeouts: move it to timeouts.pipeline"))
		}
	}
	return errs
}

func sentence(place string, fields ...string) string {
	if len(fields) == 1 {
		return fmt.Sprintf("%s.%s: this field does not exist in v1 and has no effect: remove it", place, fields[0])
	}
	return fmt.Sprintf("%s: the fields %s do not exist in v1 and have no effect: remove them", place, strings.Join(fields, ", "))
}

// spell writes a way as people do: spec.steps[compile].
func spell(at []any) string {
	var path strings.Builder
	for _, step := range at {
		switch step := step.(type) {
		case string:
			if path.Len() > 0 {
				path.WriteByte('.')
			}
			path.WriteString(step)
		case map[string]any:
			if name, ok := step["name"]; ok {
				fmt.Fprintf(&path, "[%v]", name)
			} else {
				fmt.Fprintf(&path, "[%v]", step["index"])
			}
		}
	}
	return path.String()
}
