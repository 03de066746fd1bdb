package variables

import (
	"strings"

	"millrace/crds"
)

// literalMarker is inserted into text to prevent substitution: "$" + literalMarker + "(x)" is not a
// reference, and a name that contains it matches no variable. It consists of two Unicode
// noncharacters and exists only in memory. Seal removes it before a write.
const (
	literalMarkerStart = "\uFDD0"
	literalMarker      = literalMarkerStart + "\uFDD1"
)

// Literal protects a string, such as a step's result, from substitution by inserting markers. No
// part of the string is expanded, whatever it is concatenated with.
func Literal(s string) string {
	s = strings.ReplaceAll(s, literalMarkerStart, literalMarkerStart+literalMarker) // escape marker characters in the input, so that Plain restores them
	s = literalMarker + strings.ReplaceAll(s, "$(", "$"+literalMarker+"(")
	if strings.HasSuffix(s, "$") {
		s += literalMarker
	}
	return s
}

// Plain removes the markers that [Literal] inserted to prevent substitution.
func Plain(s string) string { return strings.ReplaceAll(s, literalMarker, "") }

// LiteralValue applies Literal to every string of a value.
func LiteralValue(value crds.ParamValue) crds.ParamValue { return mapParamStrings(value, Literal) }

// PlainValue applies Plain to every string of a value.
func PlainValue(value crds.ParamValue) crds.ParamValue { return mapParamStrings(value, Plain) }

// Marked returns a Set whose output keeps the markers that [Literal] inserted. Use it for output
// that is substituted again or passed to Seal. Any other Set removes the markers.
func (v Set) Marked() Set {
	v.keepLiteralMarkers = true
	return v
}

func (v Set) stripMarkersUnlessKept(s string) string {
	if v.keepLiteralMarkers {
		return s
	}
	return Plain(s)
}

func hasLiteralMarker(s string) bool { return strings.Contains(s, literalMarker) }

func mapParamStrings(value crds.ParamValue, f func(string) string) crds.ParamValue {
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
