package validation

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/reference"
)

// validateSuppliedParams warns about a run's params that are missing or have the wrong type. As in
// Tekton, the only error is an object passed to a param that declares no properties.
func (r *validationReport) validateSuppliedParams(supplied crds.Params, declared crds.ParamSpecs, fldPath *field.Path) {
	values := make(map[string]crds.ParamValue, len(supplied))
	for _, p := range supplied {
		values[p.Name] = p.Value
	}
	for i, spec := range declared {
		value, ok := values[spec.Name]
		want, got := defaulting.ParamType(spec), defaulting.ValueType(value)
		_, whole := reference.Whole(value.StringVal)
		switch {
		case !ok && spec.Default == nil:
			r.warnf(fldPath.Index(i), "the run will fail: param %q has no value and no default: add it to spec.params", truncate(spec.Name))
		case !ok || got == want || whole:
		case got == crds.ParamTypeObject && spec.Properties == nil:
			r.addRequiredf(fldPath.Index(i).Child("properties"), "param %q has type %s but the run passes an object: "+
				"declare its properties, or pass a value of the declared type", truncate(spec.Name), truncate(string(want)))
		default:
			r.warnf(fldPath.Index(i), "the run will fail: param %q has type %s but the run passes a value of type %s: change one of them",
				truncate(spec.Name), truncate(string(want)), got)
		}
	}
}

// validateSuppliedParamNames checks the syntax of the param names that a run or task passes.
// Embedded steps can use these params without declaring them.
func (r *validationReport) validateSuppliedParamNames(supplied crds.Params, declared map[string]paramInfo, fldPath *field.Path) {
	for i, p := range supplied {
		spec := crds.ParamSpec{Name: p.Name, Type: defaulting.ValueType(p.Value)}
		r.validateParamName(spec, fldPath.Index(i))
		if _, exists := declared[p.Name]; exists {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(p.Value.ObjectVal)) {
			r.validateObjectKeyName(key, fldPath.Index(i).Child("value").Key(key))
		}
	}
}
