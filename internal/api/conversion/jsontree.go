package conversion

import (
	"maps"
	"slices"
)

func visitObject(m map[string]any, field string, visit func(map[string]any)) {
	if value, ok := m[field].(map[string]any); ok {
		visit(value)
	}
}

func visitList(m map[string]any, field string, visit func(map[string]any)) {
	elements, _ := m[field].([]any)
	for _, element := range elements {
		if value, ok := element.(map[string]any); ok {
			visit(value)
		}
	}
}

func cloneJSON(value any) any {
	switch value := value.(type) {
	case map[string]any:
		return cloneMap(value)
	case []any:
		copied := make([]any, len(value))
		for i := range value {
			copied[i] = cloneJSON(value[i])
		}
		return copied
	default:
		return value
	}
}

func cloneMap(m map[string]any) map[string]any {
	copied := make(map[string]any, len(m))
	for name, value := range m {
		copied[name] = cloneJSON(value)
	}
	return copied
}

// equalJSON compares JSON values, treating int64 and float64 as one number type.
func equalJSON(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && maps.EqualFunc(a, b, equalJSON)
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, equalJSON)
	case int64, float64:
		return normalizeNumber(a) == normalizeNumber(b) && normalizeNumber(b) != nil
	case nil, string, bool:
		return a == b
	default:
		return false // not a JSON type
	}
}

// normalizeNumber returns an int64 for a whole number, a float64 for a fraction, and else nil.
func normalizeNumber(value any) any {
	if f, ok := value.(float64); ok {
		if i := int64(f); float64(i) == f {
			return i
		}
		return f
	}
	if i, ok := value.(int64); ok {
		return i
	}
	return nil
}

func isObjectOrNil(value any) bool {
	_, ok := value.(map[string]any)
	return ok || value == nil
}

func isStringMapOrNil(value any) bool {
	m, _ := value.(map[string]any)
	for _, entry := range m {
		if _, ok := entry.(string); !ok {
			return false
		}
	}
	return isObjectOrNil(value)
}
