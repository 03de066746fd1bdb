// Package expand finds and substitutes the $(...) variables in a pipeline. It modifies only copies.
package expand

import (
	"cmp"
	"encoding/json"
	"maps"
	"path"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/engine/variables"
)

// HasVariables reports whether text may contain a variable.
func HasVariables(text string) bool { return strings.Contains(text, "$(") }

// HasParamReference reports whether s refers to a param.
func HasParamReference(s string) bool {
	return strings.Contains(s, "$(params") || strings.Contains(s, "$(inputs.params")
}

// HasResultText reports whether s contains text from a task result, which must never be expanded.
func HasResultText(s string) bool { return variables.Plain(s) != s }

// HasPending reports whether a part of a spec contains variables.Pending.
func HasPending[T any](spec T) bool { return strings.Contains(toJSON(spec), variables.Pending) }

func toJSON[T any](spec T) string {
	raw, err := json.Marshal(spec)
	if err != nil {
		panic(err) // cannot happen, because spec was decoded from JSON
	}
	return string(raw)
}

// AnyString reports whether match is true for any string in value.
func AnyString(value crds.ParamValue, match func(string) bool) bool {
	for _, s := range value.ObjectVal {
		if match(s) {
			return true
		}
	}
	return match(value.StringVal) || slices.ContainsFunc(value.ArrayVal, match)
}

// TypeOf returns the type of a value. The default is string.
func TypeOf(value crds.ParamValue) crds.ParamType { return cmp.Or(value.Type, crds.ParamTypeString) }

// AsText returns a string unchanged, and an array or object as JSON.
func AsText(value crds.ParamValue) string {
	if value.Type == crds.ParamTypeString || value.Type == "" {
		return value.StringVal
	}
	raw, err := value.MarshalJSON()
	if err != nil {
		panic(err) // encoding strings as JSON cannot fail
	}
	return string(raw)
}

// References returns the name of every $(...) reference in a part of a spec.
func References[T any](spec T) (names []string) {
	reference.Each(toJSON(spec), func(name string) { names = append(names, strings.ReplaceAll(name, `\"`, `"`)) })
	return names
}

// PipelineResult returns the value of a pipeline result and its references to tasks.
// $(finally.T...) becomes $(tasks.T...), because task names are unique across both lists.
func PipelineResult(written crds.ParamValue) (value crds.ParamValue, refs []reference.Task) {
	rewrite := func(text string) string {
		text = strings.ReplaceAll(text, "$(finally.", "$(tasks.")
		reference.EachTask(text, func(r reference.Task) { refs = append(refs, r) })
		return text
	}
	switch written.Type {
	case crds.ParamTypeArray:
		elements := make([]string, len(written.ArrayVal))
		for i, element := range written.ArrayVal {
			elements[i] = rewrite(element)
		}
		value = crds.NewArray(elements...)
	case crds.ParamTypeObject:
		object := make(map[string]string, len(written.ObjectVal))
		for key, text := range written.ObjectVal {
			object[key] = rewrite(text)
		}
		value = crds.NewObject(object)
	default:
		value = crds.NewString(rewrite(written.StringVal))
	}
	return value, refs
}

// ResultName returns the variable for the whole result that r refers to.
func ResultName(r reference.Task) string { return "tasks." + r.Task + ".results." + r.Result }

// SetResult defines a task's result in v, in both dot and bracket notation.
func SetResult(v variables.Set, task, result string, value crds.ParamValue) {
	for _, spelling := range reference.Spellings("tasks."+task+".results", result) {
		v.SetParam(spelling, value)
	}
}

// Values substitutes the variables in param values once. Text from task results stays escaped.
func Values(v variables.Set, values map[string]crds.ParamValue) map[string]crds.ParamValue {
	out := maps.Clone(values)
	for name, value := range values {
		if AnyString(value, HasVariables) {
			out[name] = v.Marked().Param(value)
		}
	}
	return out
}

// Params replaces the variables in params once.
func Params(v variables.Set, params crds.Params) crds.Params {
	out := slices.Clone(params)
	for i := range out {
		out[i].Value = v.Param(out[i].Value)
	}
	return out
}

// TaskRef replaces the variables in the name and resolver params of ref, which may be nil.
func TaskRef(v variables.Set, ref *crds.TaskRef) *crds.TaskRef {
	if ref == nil {
		return nil
	}
	out := *ref
	out.Name, out.Params = v.Text(ref.Name), Params(v, ref.Params)
	return &out
}

// PipelineRef replaces the variables in the name and resolver params of ref, which may be nil.
func PipelineRef(v variables.Set, ref *crds.PipelineRef) *crds.PipelineRef {
	if ref == nil {
		return nil
	}
	out := *ref
	out.Name, out.Params = v.Text(ref.Name), Params(v, ref.Params)
	return &out
}

// When substitutes the variables in when expressions. An array expands to several values, but to
// JSON in the input field. In a CEL expression, a substituted value is never parsed as code.
func When(v variables.Set, when crds.WhenExpressions) (out crds.WhenExpressions, err error) {
	for _, w := range when {
		expanded := crds.WhenExpression{Input: AsText(v.Param(crds.NewString(w.Input))), Operator: w.Operator}
		for _, value := range w.Values {
			expanded.Values = append(expanded.Values, v.Elements(value)...)
		}
		if expanded.CEL, err = v.Expression(w.CEL); err != nil {
			return nil, err
		}
		out = append(out, expanded)
	}
	return out, nil
}

// SubPath substitutes the variables in a task's subPath. Only a ".." that the pipeline's author
// wrote can leave the workspace directory. A ".." from a param or result cannot.
func SubPath(v variables.Set, written string) string {
	subPath := v.Text(written)
	if HasResultText(subPath) || strings.Count(subPath, "..") > strings.Count(written, "..") {
		return Confine(subPath)
	}
	return subPath
}

// Confine cleans a path so that it cannot escape its parent: "../secrets" becomes "secrets".
func Confine(subPath string) string {
	segments := strings.Split(subPath, "/")
	for i, segment := range segments {
		if plain := variables.Plain(segment); plain == "" || plain == "." || plain == ".." {
			segments[i] = plain // unescape the segment, or path.Clean would miss a ".." that came from a task result
		}
	}
	return strings.TrimPrefix(path.Clean("/"+strings.Join(segments, "/")), "/")
}
