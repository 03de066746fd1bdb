package status

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"millrace/crds"
)

// nonStringAdvice returns the end of a message about a result that is valid JSON of the wanted type, but holds something other than strings.
// Otherwise it returns "".
func nonStringAdvice(want crds.ParamType, text string) string {
	var array []json.RawMessage
	var object map[string]json.RawMessage
	if want == crds.ParamTypeArray && json.Unmarshal([]byte(text), &array) == nil {
		for i, element := range array {
			if problem := describeNonString(element); problem != "" {
				return fmt.Sprintf("; the elements of an array must be strings, but element %d is %s", i, problem)
			}
		}
	}
	if want == crds.ParamTypeObject && json.Unmarshal([]byte(text), &object) == nil {
		for _, key := range slices.Sorted(maps.Keys(object)) {
			if problem := describeNonString(object[key]); problem != "" {
				return fmt.Sprintf("; the values of an object must be strings, but %.100q is %s", key, problem)
			}
		}
	}
	return ""
}

func describeNonString(value json.RawMessage) string {
	switch value[0] {
	case '"', 'n': // null becomes an empty string
		return ""
	case '[':
		return "an array; encode it as a string"
	case '{':
		return "an object; encode it as a string"
	case 't', 'f':
		return fmt.Sprintf(`the boolean %s; put it in quotes: "%[1]s"`, value)
	default:
		return fmt.Sprintf(`the number %.50s; put it in quotes: "%.50[1]s"`, value)
	}
}
