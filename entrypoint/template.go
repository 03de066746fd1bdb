package main

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// A resultTemplate is a sequence of literal text and references to results of earlier steps.
type resultTemplate []templateSegment

type templateSegment struct {
	Text string `json:"text,omitempty"`
	Ref  string `json:"ref,omitempty"` // step-NAME/RESULT, optionally followed by [*], [INDEX] or [KEY]

	Artifact string `json:"-"` // steps.STEP.outputs.NAME or steps.STEP.inputs.NAME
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

// parseTemplate splits an argument or a variable's value at its references, which have the form
// $(MARKER=REFERENCE). Text without the marker is never a reference, whatever it looks like.
func parseTemplate(text, marker string) (resultTemplate, error) {
	var t resultTemplate
	for marker != "" {
		before, rest, found := strings.Cut(text, "$("+marker+"=")
		if !found {
			break
		}
		if before != "" {
			t = append(t, templateSegment{Text: before})
		}
		var ref string
		ref, text, _ = strings.Cut(rest, ")")
		if strings.HasPrefix(ref, "steps.") {
			t = append(t, templateSegment{Artifact: ref})
			continue
		}
		if err := validateResultRef(ref); err != nil {
			return nil, err
		}
		t = append(t, templateSegment{Ref: ref})
	}
	if text != "" {
		t = append(t, templateSegment{Text: text})
	}
	return t, nil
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
