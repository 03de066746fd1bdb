package validation

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/defaulting"
)

var (
	paramName  = regexp.MustCompile(`^[_a-zA-Z][_a-zA-Z0-9.-]*$`)
	objectName = regexp.MustCompile(`^[_a-zA-Z][_a-zA-Z0-9-]*$`) // of objects, and of their keys: a dot is between the two
)

// params looks at values that somebody gives. Names that differ in capitals only are one.
func (r *report) params(given crds.Params, at *field.Path) {
	twice(given, func(p crds.Param) string { return strings.ToLower(p.Name) }, func(i int, name string) {
		r.invalid(at.Index(i).Child("name"), given[i].Name, "duplicate param %q (names are case-insensitive): remove one of them", name)
	})
}

// paramSpecs looks at what a task declares.
func (r *report) paramSpecs(specs crds.ParamSpecs, at *field.Path) {
	for i, spec := range specs {
		r.paramName(spec, at.Index(i))
	}
	r.paramTypes(specs, at)
}

// paramTypes looks at what a pipeline declares, which may have any name.
func (r *report) paramTypes(specs crds.ParamSpecs, at *field.Path) {
	twice(specs, func(p crds.ParamSpec) string { return p.Name }, func(i int, name string) {
		r.invalid(at.Index(i).Child("name"), name, "duplicate param: remove one of the declarations")
	})
	for i, spec := range specs {
		r.paramSpec(spec, at.Index(i))
	}
}

func (r *report) paramSpec(spec crds.ParamSpec, at *field.Path) {
	kind := defaulting.ParamType(spec)
	if !r.paramType(kind, at.Child("type")) {
		return
	}
	if spec.Default != nil && defaulting.ValueType(*spec.Default) != kind {
		r.invalid(at.Child("default"), field.OmitValueType{}, "the default has type %s but the param has type %s: change one of them", defaulting.ValueType(*spec.Default), kind)
	}
	r.properties(spec.Properties, at.Child("properties"))
	r.enum(spec, kind, at)
}

func (r *report) paramName(spec crds.ParamSpec, at *field.Path) {
	if defaulting.ParamType(spec) != crds.ParamTypeObject {
		if !paramName.MatchString(spec.Name) {
			r.invalid(at.Child("name"), spec.Name, "invalid param name: use letters, digits, _, - and ., starting with a letter or _")
		}
		return
	}
	if !objectName.MatchString(spec.Name) {
		r.invalid(at.Child("name"), spec.Name, "invalid object param name: use letters, digits, _ and -, starting with a letter or _")
	}
	for _, key := range slices.Sorted(maps.Keys(spec.Properties)) {
		r.keyName(key, at.Child("properties").Key(key))
	}
}

func (r *report) keyName(key string, at *field.Path) {
	if !objectName.MatchString(key) {
		r.invalid(at, key, "invalid key: use letters, digits, _ and -, starting with a letter or _")
	}
}

// paramType tells whether it is one.
func (r *report) paramType(kind crds.ParamType, at *field.Path) bool {
	types := []crds.ParamType{crds.ParamTypeString, crds.ParamTypeArray, crds.ParamTypeObject}
	if slices.Contains(types, kind) {
		return true
	}
	unsupported(r, at, kind, types)
	return false
}

// properties are those of an object, all of whose values are strings.
func (r *report) properties(properties map[string]crds.PropertySpec, at *field.Path) {
	for _, key := range slices.Sorted(maps.Keys(properties)) {
		if kind := properties[key].Type; kind != "" && kind != crds.ParamTypeString {
			unsupported(r, at.Key(key).Child("type"), kind, []crds.ParamType{crds.ParamTypeString})
		}
	}
}

// objects wants to know the keys of each object, for whoever refers to them.
func (r *report) objects(specs crds.ParamSpecs, at *field.Path) {
	for i, spec := range specs {
		if defaulting.ParamType(spec) == crds.ParamTypeObject && spec.Properties == nil {
			r.required(at.Index(i).Child("properties"), "declare the keys of the object: properties: {<key>: {type: string}}")
		}
	}
}

func (r *report) enum(spec crds.ParamSpec, kind crds.ParamType, at *field.Path) {
	at = at.Child("enum")
	switch {
	case len(spec.Enum) == 0:
		return
	case !r.ParamEnum:
		r.forbidden(at, "enum is disabled: set enable-param-enum to \"true\" in the feature-flags ConfigMap, or remove enum")
	case kind != crds.ParamTypeString:
		r.forbidden(at, "enum requires type string but the param has type %s: remove enum", kind)
	}
	twice(spec.Enum, func(value string) string { return value }, func(i int, value string) {
		r.invalid(at.Index(i), value, "duplicate enum value: remove one of them")
	})
	if spec.Default != nil && spec.Default.StringVal != "" && !slices.Contains(spec.Enum, spec.Default.StringVal) {
		r.invalid(at, field.OmitValueType{}, "the default is not in the enum: add it, or choose another default")
	}
}
