package variables

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
)

// Values merges a run's params over the defaults, key by key for objects. It keeps undeclared
// params, because an embedded Task may use them.
func Values(specs crds.ParamSpecs, given crds.Params) map[string]crds.ParamValue {
	values := make(map[string]crds.ParamValue, len(specs)+len(given))
	for _, spec := range specs {
		if spec.Default != nil {
			values[spec.Name] = *spec.Default
		}
	}
	for _, param := range given {
		values[param.Name] = mergeParamValue(values[param.Name], param.Value)
	}
	return values
}

func mergeParamValue(base, override crds.ParamValue) crds.ParamValue {
	if base.Type != crds.ParamTypeObject || override.Type != crds.ParamTypeObject {
		return override
	}
	merged := make(map[string]string, len(base.ObjectVal)+len(override.ObjectVal))
	maps.Copy(merged, base.ObjectVal)
	maps.Copy(merged, override.ObjectVal)
	return crds.NewObject(merged)
}

// Check validates a run's params against their specs. Undeclared params are allowed, because a
// Pipeline propagates all of its params.
func Check(specs crds.ParamSpecs, given crds.Params) error {
	values := Values(nil, given)
	var missing, wrongType []string
	for _, spec := range specs {
		value, ok := values[spec.Name]
		switch {
		case !ok && spec.Default == nil:
			missing = append(missing, spec.Name)
		case ok && !matchesType(defaulting.ParamType(spec), value), !ok && !matchesType(defaulting.ParamType(spec), *spec.Default):
			wrongType = append(wrongType, spec.Name)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("missing values for these params which have no default values: %s", missing)
	}
	if len(wrongType) > 0 {
		return fmt.Errorf("param types don't match the user-specified type: %s%s", wrongType, QuoteHint(values[wrongType[0]]))
	}
	return checkObjectKeys(specs, given)
}

// QuoteHint returns the text to append to an error about the type of value: "; " and [defaulting.QuoteAdvice], or "".
func QuoteHint(value crds.ParamValue) string {
	if advice := defaulting.QuoteAdvice(value); advice != "" {
		return "; " + advice
	}
	return ""
}

// matchesType reports whether value has the wanted type. A string that is a single reference, such
// as $(tasks.x.results.y[*]), matches any type.
func matchesType(want crds.ParamType, value crds.ParamValue) bool {
	got := defaulting.ValueType(value)
	reference := strings.HasPrefix(value.StringVal, "$(") && strings.HasSuffix(value.StringVal, ")")
	return got == want || got == crds.ParamTypeString && reference
}

func checkObjectKeys(specs crds.ParamSpecs, given crds.Params) error {
	values := Values(specs, given)
	missing := map[string][]string{}
	for _, spec := range specs {
		value := values[spec.Name]
		if defaulting.ParamType(spec) != crds.ParamTypeObject || value.Type != crds.ParamTypeObject {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(spec.Properties)) {
			if _, ok := value.ObjectVal[key]; !ok {
				missing[spec.Name] = append(missing[spec.Name], key)
			}
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("missing keys for these params which are required in ParamSpec's properties %v", missing)
	}
	return nil
}

// SetParams adds each param to v under all of its spellings, such as params.x and params['x'].
func (v Set) SetParams(values map[string]crds.ParamValue) {
	for name, value := range values {
		for _, spelling := range reference.Spellings("params", name) {
			v.SetParam(spelling, value)
		}
		v.SetParam("inputs.params."+name, value) // this syntax predates v1beta1, but the Tekton catalog still uses it
	}
}

// SetParam registers a value under a reference name. Each key of an object is registered too.
func (v Set) SetParam(reference string, value crds.ParamValue) {
	switch value.Type {
	case crds.ParamTypeArray:
		v.Arrays[reference] = value.ArrayVal
	case crds.ParamTypeObject:
		v.Objects[reference] = value.ObjectVal
		for key, item := range value.ObjectVal {
			v.Strings[reference+"."+key] = item
			v.Strings[reference+"["+strconv.Quote(key)+"]"] = item
			v.Strings[reference+"['"+key+"']"] = item
		}
	default:
		v.Strings[reference] = value.StringVal
	}
}
