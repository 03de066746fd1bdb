package validation

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

var (
	paramNamePattern       = regexp.MustCompile(`^[_a-zA-Z][_a-zA-Z0-9.-]*$`)
	objectParamNamePattern = regexp.MustCompile(`^[_a-zA-Z][_a-zA-Z0-9-]*$`) // no dots, because a dot separates an object from its key
)

// validateParams rejects duplicate param names, ignoring case.
func (r *validationReport) validateParams(params crds.Params, fldPath *field.Path) {
	forEachDuplicate(params, func(p crds.Param) string { return strings.ToLower(p.Name) }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), params[i].Name, "duplicate param %q (names are case-insensitive): remove one of them", name)
	})
}

func (r *validationReport) validateParamSpecs(specs crds.ParamSpecs, fldPath *field.Path) {
	for i, spec := range specs {
		r.validateParamName(spec, fldPath.Index(i))
	}
	r.validateParamTypes(specs, fldPath)
}

// validateParamTypes checks param declarations, except for the syntax of their names. A Pipeline's
// params may have any name.
func (r *validationReport) validateParamTypes(specs crds.ParamSpecs, fldPath *field.Path) {
	forEachDuplicate(specs, func(p crds.ParamSpec) string { return p.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate param: remove one of the declarations")
	})
	for i, spec := range specs {
		r.validateParamSpec(spec, fldPath.Index(i))
	}
}

func (r *validationReport) validateParamSpec(spec crds.ParamSpec, fldPath *field.Path) {
	kind := defaulting.ParamType(spec)
	if !r.validateParamType(kind, fldPath.Child("type")) {
		return
	}
	if spec.Default != nil && defaulting.ValueType(*spec.Default) != kind {
		r.addInvalidf(fldPath.Child("default"), field.OmitValueType{}, "%s", cmp.Or(defaulting.QuoteAdvice(*spec.Default),
			fmt.Sprintf("the default has type %s but the param has type %s: change one of them", defaulting.ValueType(*spec.Default), kind)))
	}
	r.validateProperties(spec.Properties, fldPath.Child("properties"))
	r.validateEnum(spec, kind, fldPath)
}

func (r *validationReport) validateParamName(spec crds.ParamSpec, fldPath *field.Path) {
	if defaulting.ParamType(spec) != crds.ParamTypeObject {
		if !paramNamePattern.MatchString(spec.Name) {
			r.addInvalidf(fldPath.Child("name"), spec.Name, "invalid param name: use letters, digits, _, - and ., starting with a letter or _")
		}
		return
	}
	if !objectParamNamePattern.MatchString(spec.Name) {
		r.addInvalidf(fldPath.Child("name"), spec.Name, "invalid object param name: use letters, digits, _ and -, starting with a letter or _")
	}
	for _, key := range slices.Sorted(maps.Keys(spec.Properties)) {
		r.validateObjectKeyName(key, fldPath.Child("properties").Key(key))
	}
}

func (r *validationReport) validateObjectKeyName(key string, fldPath *field.Path) {
	if !objectParamNamePattern.MatchString(key) {
		r.addInvalidf(fldPath, key, "invalid key: use letters, digits, _ and -, starting with a letter or _")
	}
}

func (r *validationReport) validateParamType(kind crds.ParamType, fldPath *field.Path) bool {
	types := []crds.ParamType{crds.ParamTypeString, crds.ParamTypeArray, crds.ParamTypeObject}
	if slices.Contains(types, kind) {
		return true
	}
	addUnsupportedValue(r, fldPath, kind, types)
	return false
}

func (r *validationReport) validateProperties(properties map[string]crds.PropertySpec, fldPath *field.Path) {
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		if kind := properties[key].Type; kind != "" && kind != crds.ParamTypeString {
			addUnsupportedValue(r, fldPath.Key(key).Child("type"), kind, []crds.ParamType{crds.ParamTypeString})
		}
	}
}

func (r *validationReport) requireObjectProperties(specs crds.ParamSpecs, fldPath *field.Path) {
	for i, spec := range specs {
		if defaulting.ParamType(spec) == crds.ParamTypeObject && spec.Properties == nil && !r.Remote {
			r.addRequiredf(fldPath.Index(i).Child("properties"), "declare the keys of the object: properties: {<key>: {type: string}}")
		}
	}
}

func (r *validationReport) validateEnum(spec crds.ParamSpec, kind crds.ParamType, fldPath *field.Path) {
	fldPath = fldPath.Child("enum")
	switch {
	case len(spec.Enum) == 0:
		return
	case !r.ParamEnum:
		r.addForbiddenf(fldPath, "enum is disabled: set enable-param-enum to \"true\" in the feature-flags ConfigMap, or remove enum")
	case kind != crds.ParamTypeString:
		r.addForbiddenf(fldPath, "enum requires type string but the param has type %s: remove enum", kind)
	}
	forEachDuplicate(spec.Enum, func(value string) string { return value }, func(i int, value string) {
		r.addInvalidf(fldPath.Index(i), value, "duplicate enum value: remove one of them")
	})
	if spec.Default != nil && spec.Default.StringVal != "" && !slices.Contains(spec.Enum, spec.Default.StringVal) {
		r.addInvalidf(fldPath, field.OmitValueType{}, "the default is not in the enum: add it, or choose another default")
	}
}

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
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Index(i),
				"param %q has no value and no default: add it to spec.params", truncate(spec.Name))
		case !ok || got == want || whole:
		case got == crds.ParamTypeObject && spec.Properties == nil:
			r.addRequiredf(fldPath.Index(i).Child("properties"), "param %q has type %s but the run passes an object: "+
				"declare its properties, or pass a value of the declared type", truncate(spec.Name), truncate(string(want)))
		case defaulting.QuoteAdvice(value) != "":
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Index(i),
				"in the run's param %q, %s", truncate(spec.Name), defaulting.QuoteAdvice(value))
		default:
			r.warnAboutf(finding.Facts{Certainty: finding.RunWillFail}, fldPath.Index(i),
				"param %q has type %s but the run passes a value of type %s: change one of them",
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

// isRemoteParam reports whether name is a param reference that is valid only in a definition from a resolver. There are two cases:
// the run supplies a param that the definition does not declare, or the param's name contains dots.
func (r *validationReport) isRemoteParam(s *variableScope, name string) bool {
	v, ok := reference.Of("params", name)
	if !ok || !r.Remote {
		return false
	}
	isSupplied := r.Supplied["params."+v.Name] && !s.declaresParam(v.Name)
	hasDottedName := v.Rest != "" && (r.Supplied[name] || s.declaresParam(v.Name+v.Rest))
	return isSupplied || hasDottedName
}
