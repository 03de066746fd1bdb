package variables

import (
	"strings"

	"millrace/crds"
)

// marker breaks a reference: "$" + marker + "(x)" is not one, and a name that
// contains the marker matches no variable. It consists of two Unicode
// noncharacters and exists only in memory; Seal removes it before a write.
const (
	markerStart = "\uFDD0"
	marker      = markerStart + "\uFDD1"
)

// Literal marks a string that a step produced. No substitution expands any part
// of it, whatever it is concatenated with.
func Literal(s string) string {
	s = strings.ReplaceAll(s, markerStart, markerStart+marker) // a marker in the input survives Plain
	s = marker + strings.ReplaceAll(s, "$(", "$"+marker+"(")
	if strings.HasSuffix(s, "$") {
		s += marker
	}
	return s
}

// Plain removes the marks that Literal added.
func Plain(s string) string { return strings.ReplaceAll(s, marker, "") }

// LiteralValue applies Literal to every string of a value.
func LiteralValue(value crds.ParamValue) crds.ParamValue { return mapValue(value, Literal) }

// PlainValue applies Plain to every string of a value.
func PlainValue(value crds.ParamValue) crds.ParamValue { return mapValue(value, Plain) }

// Marked returns a Set whose output keeps the marks of Literal. Use it for output
// that is substituted again or passed to Seal. Any other Set removes the marks.
func (v Set) Marked() Set {
	v.keepMarks = true
	return v
}

func (v Set) output(s string) string {
	if v.keepMarks {
		return s
	}
	return Plain(s)
}

func isMarked(s string) bool { return strings.Contains(s, marker) }

func mapValue(value crds.ParamValue, f func(string) string) crds.ParamValue {
	switch value.Type {
	case crds.ParamTypeArray:
		elements := make([]string, len(value.ArrayVal))
		for i, element := range value.ArrayVal {
			elements[i] = f(element)
		}
		return crds.NewArray(elements...)
	case crds.ParamTypeObject:
		keys := make(map[string]string, len(value.ObjectVal))
		for key, item := range value.ObjectVal {
			keys[key] = f(item)
		}
		return crds.NewObject(keys)
	default:
		return crds.NewString(f(value.StringVal))
	}
}
