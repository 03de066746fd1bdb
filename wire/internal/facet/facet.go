// Package facet implements facets: fields that are extracted from each object when it arrives. A
// scanner follows a Tree of field paths and adds the values to a Collector, which encodes them into
// one string.
package facet

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Definition is the parsed path of a field to extract.
type Definition struct {
	Path  string
	steps []Step
	// InProtobuf is true once ResolveProtobuf has found the field numbers and value type.
	InProtobuf bool
	valueType  ValueType
	// APIType is the only API type that the field numbers are valid for, or nil if that is unknown.
	APIType reflect.Type
}

// Step is one segment of a field path.
type Step struct {
	kind        stepKind
	Name, Value string // Name is the field name; Value is set only for [name=value]
	FieldNumber int32  // protobuf number of the field Name, or 0 if unknown
	isMapKey    bool   // true if Name is a key in a protobuf map
}

type stepKind uint8

const (
	stepField        stepKind = iota // .name selects a field
	stepMatchingItem                 // [name=value] selects the first matching list item
	stepEveryItem                    // [] selects every list item
	stepCountItems                   // [#] counts the list items
)

// Parse parses a field path in the syntax of wire.NewFacet.
func Parse(path string) (*Definition, error) {
	steps, err := parseSteps(path)
	if err != nil {
		return nil, err
	}
	// ObjectMeta has the same protobuf field numbers in every built-in kind, so look them up now.
	resolved := &Definition{Path: path, steps: slices.Clone(steps)}
	if resolved.ResolveProtobuf(reflect.TypeFor[metav1.PartialObjectMetadata]()) == nil {
		return resolved, nil
	}
	return &Definition{Path: path, steps: steps}, nil
}

var (
	errMissingFieldName     = errors.New("the path is missing a field name")
	errRepeatedListStep     = errors.New("the path may contain only one [] or [#]")
	errCountStepNotLast     = errors.New("[#] must be the last segment of the path")
	errPathEndsWithListItem = errors.New("the path ends with [name=value], which selects a whole list item; append a field name")
)

func parseSteps(text string) ([]Step, error) {
	var steps []Step
	for rest, nameExpected := text, true; rest != ""; {
		step, after, err := parseFirstStep(rest, nameExpected)
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
		rest, nameExpected = strings.CutPrefix(after, ".")
		if !nameExpected && rest != "" && rest[0] != '[' {
			return nil, fmt.Errorf("expected '.' or '[' in the path at %q", rest)
		}
		if nameExpected && rest == "" {
			return nil, errMissingFieldName
		}
	}
	return steps, validateSteps(steps)
}

// parseFirstStep parses the first step of text. A bare name is valid only at the start or after a dot.
func parseFirstStep(text string, nameExpected bool) (step Step, rest string, err error) {
	if quoted, ok := strings.CutPrefix(text, `["`); ok {
		name, rest, ok := strings.Cut(quoted, `"]`)
		if !ok || name == "" {
			return step, "", errors.New(`[" must be followed by a field name and a closing "]`)
		}
		return Step{kind: stepField, Name: name}, rest, nil
	}
	if nameExpected {
		end := strings.IndexAny(text, ".[")
		if end < 0 {
			end = len(text)
		}
		if end == 0 {
			return step, "", errMissingFieldName
		}
		return Step{kind: stepField, Name: text[:end]}, text[end:], nil
	}
	inner, rest, ok := strings.Cut(text[1:], "]")
	if !ok {
		return step, "", fmt.Errorf("path segment %q is missing its closing ]", text)
	}
	switch name, value, isItem := strings.Cut(inner, "="); {
	case inner == "":
		step.kind = stepEveryItem
	case inner == "#":
		step.kind = stepCountItems
	case isItem && name != "":
		step = Step{kind: stepMatchingItem, Name: name, Value: value}
	default:
		return step, "", fmt.Errorf("expected [], [#], [name=value] or [\"name\"] at %q", text)
	}
	return step, rest, nil
}

func validateSteps(steps []Step) error {
	if len(steps) == 0 || steps[0].kind != stepField {
		return errMissingFieldName
	}
	listSteps := 0
	for i, s := range steps {
		last := i == len(steps)-1
		if s.kind == stepEveryItem || s.kind == stepCountItems {
			listSteps++
		}
		switch {
		case listSteps > 1:
			return errRepeatedListStep
		case s.kind == stepCountItems && !last:
			return errCountStepNotLast
		case s.kind == stepMatchingItem && last:
			return errPathEndsWithListItem
		}
	}
	return nil
}
