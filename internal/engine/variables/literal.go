package variables

import (
	"regexp"
	"strings"

	"millrace/crds"
)

// noExpandMarker is inserted into text to prevent variable substitution: "$" + noExpandMarker +
// "(x)" is not a reference, and a name that contains it matches no variable. It consists of two
// Unicode noncharacters and exists only in memory. [Seal] removes it before a spec is stored.
const (
	noExpandMarkerStart = "\uFDD0"
	noExpandMarker      = noExpandMarkerStart + "\uFDD1"
)

// Literal protects a string, such as a step's result, from variable substitution by inserting
// no-expand markers. No part of the string is expanded, whatever it is concatenated with.
func Literal(s string) string {
	// The input may itself contain the marker's characters; escape them so that Plain keeps them.
	s = strings.ReplaceAll(s, noExpandMarkerStart, noExpandMarkerStart+noExpandMarker)
	s = noExpandMarker + strings.ReplaceAll(s, "$(", "$"+noExpandMarker+"(")
	if strings.HasSuffix(s, "$") {
		s += noExpandMarker
	}
	return s
}

// Plain undoes [Literal]: it removes the no-expand markers and returns the original text.
func Plain(s string) string { return strings.ReplaceAll(s, noExpandMarker, "") }

// LiteralValue applies Literal to every string of a value.
func LiteralValue(value crds.ParamValue) crds.ParamValue { return mapParamStrings(value, Literal) }

// PlainValue applies Plain to every string of a value.
func PlainValue(value crds.ParamValue) crds.ParamValue { return mapParamStrings(value, Plain) }

// Marked returns a Set whose output keeps the no-expand markers (see [Literal]), which a Set
// otherwise removes. Use it if the output is substituted again or passed to [Seal].
func (v Set) Marked() Set {
	v.keepNoExpandMarkers = true
	return v
}

func (v Set) stripNoExpandMarkersUnlessKept(s string) string {
	if v.keepNoExpandMarkers {
		return s
	}
	return Plain(s)
}

// kubeletReferenceStart matches the dollar signs, the "(" and the name of a possible $(NAME).
var kubeletReferenceStart = regexp.MustCompile(`(?:\$(?:` + noExpandMarker + `)*)+\([^$()]*`)

// escapeLiteralsForKubelet escapes each $(NAME) that overlaps text protected by [Literal], so that the kubelet does not expand it.
func escapeLiteralsForKubelet(s string) string {
	return kubeletReferenceStart.ReplaceAllStringFunc(s, func(match string) string {
		if strings.Count(match, "$")%2 == 1 && hasNoExpandMarker(match[strings.LastIndexByte(match, '$'):]) {
			return "$" + match
		}
		return match
	})
}

func hasNoExpandMarker(s string) bool { return strings.Contains(s, noExpandMarker) }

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
