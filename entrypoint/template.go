package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A resultTemplate is a sequence of literal text and references to results of earlier steps. Each
// segment is a separate flag, so literal text is never parsed as a reference.
type resultTemplate []templateSegment

type templateSegment struct {
	Text string `json:"text,omitempty"`
	Ref  string `json:"ref,omitempty"` // step-NAME/RESULT, optionally followed by [*], [INDEX] or [KEY]

	Artifact string `json:"-"` // steps.STEP.outputs.NAME or steps.STEP.inputs.NAME
}

type envVar struct {
	name  string
	value resultTemplate
}

type whenExpression struct {
	Input    resultTemplate   `json:"input"`
	Operator string           `json:"operator"`
	Values   []resultTemplate `json:"values"`
	CEL      resultTemplate   `json:"cel"` // if set, the other fields are ignored
}

// validateResultRef rejects a result reference that could escape the step directories.
func validateResultRef(ref string) error {
	container, rest, ok := strings.Cut(ref, "/")
	result, _, _ := strings.Cut(rest, "[")
	if !ok || strings.ContainsRune(container, '[') || container == "" || container == ".." || container == "." || result == "" || result == ".." || result == "." || strings.ContainsRune(result, '/') {
		return fmt.Errorf("%q: want step/result", ref)
	}
	return nil
}

// templateParser builds templates from flags. -arg and -env start a template, and -text and -ref
// append to it.
type templateParser struct {
	step          *stepRunner
	appendSegment func(templateSegment)
}

func (t *templateParser) startArg(index string) error {
	i, err := strconv.Atoi(index)
	if err != nil || i < 0 {
		return errors.New("want the number of an argument")
	}
	if t.step.argTemplates == nil {
		t.step.argTemplates = map[int]resultTemplate{}
	}
	t.step.argTemplates[i] = resultTemplate{}
	t.appendSegment = func(p templateSegment) { t.step.argTemplates[i] = append(t.step.argTemplates[i], p) }
	return nil
}

func (t *templateParser) startEnv(name string) error {
	t.step.envTemplates = append(t.step.envTemplates, envVar{name: name})
	last := len(t.step.envTemplates) - 1
	t.appendSegment = func(p templateSegment) {
		t.step.envTemplates[last].value = append(t.step.envTemplates[last].value, p)
	}
	return nil
}

func (t *templateParser) addText(text string) error { return t.add(templateSegment{Text: text}) }

func (t *templateParser) addRef(ref string) error {
	if err := validateResultRef(ref); err != nil {
		return err
	}
	return t.add(templateSegment{Ref: ref})
}

func (t *templateParser) add(segment templateSegment) error {
	if t.appendSegment == nil {
		return errors.New("comes after -arg or -env")
	}
	t.appendSegment(segment)
	return nil
}

// parseWhen decodes and validates the concatenated values of -when.
func parseWhen(raw string) ([]whenExpression, error) {
	var expressions []whenExpression
	if err := json.Unmarshal([]byte(raw), &expressions); err != nil {
		return nil, fmt.Errorf("-when: %w", err)
	}
	for _, c := range expressions {
		if len(c.CEL) == 0 && c.Operator != "in" && c.Operator != "notin" {
			return nil, fmt.Errorf("-when: operator %q: must be in or notin", c.Operator)
		}
		for _, p := range slices.Concat(append(c.Values, c.Input, c.CEL)...) {
			if p.Ref != "" && validateResultRef(p.Ref) != nil {
				return nil, fmt.Errorf("-when: %w", validateResultRef(p.Ref))
			}
		}
	}
	return expressions, nil
}
