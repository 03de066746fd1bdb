package defaulting

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
)

const maxUnquotedItems = 5

// QuoteAdvice returns the fix for a list or object that was decoded as a string because it has numbers or booleans.
// It returns "" for any other value. A string can also hold such JSON on purpose, so call it only where a string is wrong.
func QuoteAdvice(value crds.ParamValue) string {
	var list []json.RawMessage
	var object map[string]json.RawMessage
	switch text := []byte(value.StringVal); {
	case json.Unmarshal(text, &list) == nil:
	case json.Unmarshal(text, &object) == nil:
		for _, key := range slices.Sorted(maps.Keys(object)) {
			list = append(list, object[key])
		}
	default:
		return ""
	}
	var unquoted []string
	for _, item := range list {
		if !strings.ContainsRune(`"[{n`, rune(item[0])) { // not a string, list, object or null
			unquoted = append(unquoted, fmt.Sprintf("%.30s", string(item)))
		}
	}
	if len(unquoted) == 0 {
		return ""
	}
	if slices.ContainsFunc(unquoted, func(item string) bool { return strings.Contains(item, ".") }) { // YAML has turned the version 1.20 into 1.2
		unquoted = []string{"each item"}
	}
	if len(unquoted) > maxUnquotedItems {
		unquoted = append(unquoted[:maxUnquotedItems], "the others")
	}
	names := unquoted[len(unquoted)-1]
	if len(unquoted) > 1 {
		names = strings.Join(unquoted[:len(unquoted)-1], ", ") + " and " + names
	}
	return "an unquoted number or boolean makes the whole value a string: put " + names + " in quotes"
}
