package plan

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
)

func normalize(name string) string {
	return strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(name))
}

// paramLike returns the first non-empty value among the params whose normalized names match.
func paramLike(params map[string]crds.ParamValue, pattern *regexp.Regexp) string {
	for _, name := range slices.Sorted(maps.Keys(params)) {
		if value := params[name].StringVal; value != "" && pattern.MatchString(normalize(name)) {
			return value
		}
	}
	return ""
}

// mentions reports whether text occurs in a key or a string of a part of a spec.
func mentions(part any, text string) bool {
	quoted := jsonOf(text)
	return strings.Contains(jsonOf(part), quoted[1:len(quoted)-1])
}

func jsonOf(part any) string {
	raw, _ := json.Marshal(part) //nolint:errchkjson // the value was decoded from JSON
	return string(raw)
}

// referenceNames returns the possible names of a referenced Task or StepAction: the values of the resolver's params, and the ref's own name.
func referenceNames(name string, remote crds.ResolverRef) []string {
	return append(collect.Map(remote.Params, func(p crds.Param) string { return p.Value.StringVal }), name)
}

// contains reports whether the path inner equals the path outer or is below it. Both paths must be clean.
func contains(outer, inner string) bool {
	return outer == "." || outer == inner || strings.HasPrefix(inner, strings.TrimSuffix(outer, "/")+"/")
}
