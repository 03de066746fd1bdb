package variables

import (
	"fmt"
	"strings"

	"millrace/internal/api/reference"
)

// IsStaleParam reports whether name refers to a param, or to a key or an element of one, that v does not have.
func (v Set) IsStaleParam(name string) bool {
	isParam := strings.HasPrefix(name, "params.") || strings.HasPrefix(name, "params[")
	return isParam && !hasNoExpandMarker(name) && !v.Known(name)
}

// IsOutOfRange reports whether name selects an element beyond the end of an array.
func (v Set) IsOutOfRange(name string) bool {
	array, index, ok := v.parseArrayIndex(name)
	return ok && (index < 0 || index >= len(array))
}

// FixForStaleParam returns what a user can do about a reference for which IsStaleParam is true.
func (v Set) FixForStaleParam(name string) string {
	param, _ := reference.Of("params", name)
	whole := strings.TrimSuffix(name, param.Rest)
	_, isString := v.Strings[whole]
	_, isObject := v.Objects[whole]
	switch array, isArray := v.Arrays[whole]; {
	case isArray:
		return fmt.Sprintf("param %q is an array of length %d, so pass more elements or correct the index", param.Name, len(array))
	case isObject:
		return fmt.Sprintf("add the key to param %q, or correct its name", param.Name)
	case isString:
		return fmt.Sprintf("param %q is a string, so remove the index or key, or change its type", param.Name)
	default:
		return "declare the param, or correct its name"
	}
}

// ParamNames returns the names of the params that references can mean. $(params.a.b) can mean "a" or "a.b".
func ParamNames(references []string) map[string]bool {
	names := map[string]bool{}
	for _, name := range references {
		name = strings.TrimPrefix(name, "inputs.")
		if param, ok := reference.Of("params", name); ok {
			names[param.Name] = true
		}
		if rest, ok := strings.CutPrefix(name, "params."); ok {
			dotted, _, _ := strings.Cut(rest, "[")
			names[dotted] = true
		}
	}
	return names
}
