package conversion

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// WithoutEffect warns about v1beta1 spec fields that have no effect in v1. raw is the JSON of a
// converted v1 object, whose annotations preserve those fields.
func WithoutEffect(raw []byte) (warnings finding.List) {
	var object map[string]any
	if !bytes.Contains(raw, []byte("tekton.dev/v1beta1")) || json.Unmarshal(raw, &object) != nil {
		return nil // most objects have no such annotation
	}
	for _, f := range fieldsInAnnotations(object["kind"]) {
		if _, ok := getAnnotation(object, f.annotation); ok && f.parentField == "spec" {
			warnings = append(warnings, noEffectWarning(f.parentField, f.field))
		}
	}
	for _, c := range takePreservedFields(object, AnnotationKept) {
		if len(c.Path) > 0 && c.Path[0] == "spec" {
			warnings = append(warnings, warningsAbout(c)...)
		}
	}
	return warnings
}

// warningsAbout warns about the fields without effect in one object below spec.
func warningsAbout(c fieldDiff) (warnings finding.List) {
	if c.Original["name"] == "" { // Go clients write an empty name in each stepTemplate
		delete(c.Original, "name")
	}
	if formatPath(c.Path) == "spec" { // a PipelineRun's timeout takes effect even beside timeouts
		delete(c.Original, "timeout")
	}
	if overridesParams(c) {
		return finding.List{overriddenWarning(formatPath(c.Path), "params")}
	}
	// Warn only about dropped fields. A field that was converted to a v1 field still has an
	// effect.
	if len(c.RoundTripped) > 0 {
		return nil
	}
	var dropped []string
	for _, name := range slices.Sorted(maps.Keys(c.Original)) {
		if slices.Contains([]string{"computeResources", "stepSpecs", "sidecarSpecs", "taskRunTemplate", "serviceAccountName", "podTemplate"}, name) {
			warnings = append(warnings, overriddenWarning(formatPath(c.Path), name))
		} else {
			dropped = append(dropped, name)
		}
	}
	if len(dropped) > 0 {
		warnings = append(warnings, noEffectWarning(formatPath(c.Path), dropped...))
	}
	return warnings
}

// overridesParams reports whether c is a reference that has params beside the v1beta1 field resource or bundle, which replaces them.
func overridesParams(c fieldDiff) bool {
	bundle, _ := c.Original["bundle"].(string)
	last := c.Path[len(c.Path)-1]
	isReference := last == "taskRef" || last == "pipelineRef" || last == "ref"
	hasV1Beta1Field := c.Original["resource"] != nil || bundle != ""
	if !isReference || !hasV1Beta1Field {
		return false
	}
	// The converted reference always has params. They appear in RoundTripped alone only if the user wrote none.
	return c.Original["params"] != nil || c.RoundTripped["params"] == nil
}

// Removed returns errors for the preserved v1beta1 fields that are unsafe to ignore, because a task
// would run without its conditions or with another ServiceAccount. It also rejects a run whose
// timeout overwrites a value in timeouts.
func Removed(raw []byte) finding.List {
	var object map[string]any
	if !bytes.Contains(raw, []byte(AnnotationKept)) || json.Unmarshal(raw, &object) != nil {
		return nil
	}
	var errs finding.List
	for _, c := range takePreservedFields(object, AnnotationKept) {
		for _, f := range []struct{ name, successor string }{{"conditions", "when"}, {"serviceAccountNames", "taskRunSpecs"}} {
			if list, _ := c.Original[f.name].([]any); len(list) > 0 && len(c.Path) > 0 && c.Path[0] == "spec" {
				err := field.Forbidden(field.NewPath(formatPath(c.Path), f.name),
					fmt.Sprintf("unknown field %q: it was removed from v1beta1; use %s instead", f.name, f.successor))
				errs = append(errs, finding.Rejection(finding.Facts{Reason: finding.UnknownField}, err))
			}
		}
		if object["kind"] == crds.KindPipelineRun && formatPath(c.Path) == "spec.timeouts" && losesTimeout(c) {
			err := field.Forbidden(field.NewPath("spec", "timeout"), "must not be set together with timeouts: move it to timeouts.pipeline")
			errs = append(errs, finding.Rejection(finding.Facts{}, err))
		}
	}
	return errs
}

// losesTimeout reports whether conversion changed a value that the user wrote in spec.timeouts. The argument c holds that field
// before and after a round trip through v1.
func losesTimeout(c fieldDiff) bool {
	for name, value := range c.Original {
		written, err := time.ParseDuration(fmt.Sprint(value))
		converted, convertedErr := time.ParseDuration(fmt.Sprint(c.RoundTripped[name]))
		isKept := err == nil && convertedErr == nil && written == converted
		if value != nil && !isKept {
			return true
		}
	}
	return false
}

func overriddenWarning(path, name string) finding.Finding {
	return finding.Finding{Field: path + "." + name, Detail: "this v1 field is empty, or its v1beta1 form overrides it: remove it"}
}

func noEffectWarning(path string, fields ...string) finding.Finding {
	if len(fields) == 1 {
		return finding.Finding{
			Reason: finding.Deprecated, Field: path + "." + fields[0], Detail: "this field does not exist in v1 and has no effect: remove it",
		}
	}
	detail := fmt.Sprintf("the fields %s do not exist in v1 and have no effect: remove them", strings.Join(fields, ", "))
	return finding.Finding{Reason: finding.Deprecated, Field: path, Detail: detail}
}

// formatPath formats a path for users, such as spec.steps[compile].
func formatPath(segments []any) string {
	var path strings.Builder
	for _, step := range segments {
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
