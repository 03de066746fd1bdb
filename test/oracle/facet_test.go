package oracle

import (
	"encoding/json"
	"strconv"
	"strings"
)

// referenceFacet returns the values at a field path of a decoded object, joined with commas. Package wire must extract
// the same values (a facet) without decoding the object.
func referenceFacet(fields map[string]any, path string) string {
	return strings.Join(evalPath(fields, steps(path)), ", ")
}

// steps splits a field path into segments. It supports only the syntax that these tests use.
func steps(path string) []string {
	path = strings.ReplaceAll(path, `["`, ".")
	path = strings.ReplaceAll(path, `"]`, "")
	return strings.FieldsFunc(strings.ReplaceAll(path, "[", ".["), func(r rune) bool { return r == '.' })
}

func evalPath(at any, steps []string) (found []string) {
	if len(steps) == 0 {
		return scalar(at)
	}
	step, rest := steps[0], steps[1:]
	if !strings.HasPrefix(step, "[") {
		fields, _ := at.(map[string]any)
		return evalPath(fields[step], rest)
	}
	list, _ := at.([]any)
	switch name, value, only := strings.Cut(strings.Trim(step, "[]"), "="); {
	case name == "#":
		return []string{strconv.Itoa(len(list))}
	case only:
		for _, each := range list {
			if fields, is := each.(map[string]any); is && fields[name] == value {
				return evalPath(each, rest)
			}
		}
	default:
		for _, each := range list {
			found = append(found, evalPath(each, rest)...)
		}
	}
	return found
}

func scalar(v any) []string {
	switch v := v.(type) {
	case string:
		return []string{v}
	case bool, int64, float64:
		raw, err := json.Marshal(v)
		if err != nil {
			panic(err)
		}
		return []string{string(raw)}
	}
	return nil
}
