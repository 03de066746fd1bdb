// Package facet parses facet paths and stores the values that a scan extracts. A scanner
// follows a Tree and adds values to a Collector, which encodes them into one string.
package facet

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Definition is what a Facet names.
type Definition struct {
	Path  string
	steps []Step
	// InProtobuf: the steps have the numbers of their fields, and the value is
	// spelled so.
	InProtobuf bool
	valueType  ValueType
}

// Step is one step on the way from the object to the value.
type Step struct {
	kind        stepKind
	Name, Value string // of a member: its name; of an item: the member that it must have
	FieldNumber int32  // of that member's field in protobuf; 0 if it is not known
	inMap       bool   // name is a key of a protobuf map
}

type stepKind uint8

const (
	stepMember       stepKind = iota // the member of that name
	stepMatchingItem                 // the first item of a list that has this member with this value
	stepEveryItem                    // every item of a list
	stepCount                        // the number of items of a list
)

// Parse parses a facet path in the syntax of wire.NewFacet.
func Parse(path string) (*Definition, error) {
	steps, err := parseSteps(path)
	if err != nil {
		return nil, err
	}
	// Every built-in kind has its metadata in the same protobuf field.
	resolved := &Definition{Path: path, steps: slices.Clone(steps)}
	if resolved.ResolveProtobuf(reflect.TypeFor[metav1.PartialObjectMetadata]()) == nil {
		return resolved, nil
	}
	return &Definition{Path: path, steps: steps}, nil
}

var (
	errNoName           = errors.New("no name where one has to be")
	errRepeatedListStep = errors.New("[] more than once, or before [#]")
	errCountNotLast     = errors.New("[#] is not at the end")
	errEndsWithItem     = errors.New("it ends with an item, which is no value")
)

func parseSteps(text string) ([]Step, error) {
	var steps []Step
	for rest, nameExpected := text, true; rest != ""; {
		step, after, err := cutStep(rest, nameExpected)
		if err != nil {
			return nil, err
		}
		steps = append(steps, step)
		rest, nameExpected = strings.CutPrefix(after, ".")
		if !nameExpected && rest != "" && rest[0] != '[' {
			return nil, fmt.Errorf("want . or [ at %q", rest)
		}
		if nameExpected && rest == "" {
			return nil, errNoName
		}
	}
	return steps, validateSteps(steps)
}

// cutStep takes one step. A bare name may stand at the beginning and behind a
// point, what is in brackets anywhere.
func cutStep(text string, nameExpected bool) (step Step, rest string, err error) {
	if quoted, ok := strings.CutPrefix(text, `["`); ok {
		name, rest, ok := strings.Cut(quoted, `"]`)
		if !ok || name == "" {
			return step, "", fmt.Errorf(`want a name and "] behind %q`, `["`)
		}
		return Step{kind: stepMember, Name: name}, rest, nil
	}
	if nameExpected {
		end := strings.IndexAny(text, ".[")
		if end < 0 {
			end = len(text)
		}
		if end == 0 {
			return step, "", errNoName
		}
		return Step{kind: stepMember, Name: text[:end]}, text[end:], nil
	}
	inner, rest, ok := strings.Cut(text[1:], "]")
	if !ok {
		return step, "", fmt.Errorf("%q is not closed by ]", text)
	}
	switch name, value, isItem := strings.Cut(inner, "="); {
	case inner == "":
		step.kind = stepEveryItem
	case inner == "#":
		step.kind = stepCount
	case isItem && name != "":
		step = Step{kind: stepMatchingItem, Name: name, Value: value}
	default:
		return step, "", fmt.Errorf("want [], [#], [name=value] or [\"name\"] at %q", text)
	}
	return step, rest, nil
}

// validateSteps says what is wrong with steps that can be read one by one.
func validateSteps(steps []Step) error {
	if len(steps) == 0 || steps[0].kind != stepMember {
		return errNoName
	}
	listSteps := 0
	for i, s := range steps {
		last := i == len(steps)-1
		if s.kind == stepEveryItem || s.kind == stepCount {
			listSteps++
		}
		switch {
		case listSteps > 1:
			return errRepeatedListStep
		case s.kind == stepCount && !last:
			return errCountNotLast
		case s.kind == stepMatchingItem && last:
			return errEndsWithItem
		}
	}
	return nil
}
