package main

import (
	"encoding/json"
	"fmt"
	"strings"
)

// A resultTemplate is a sequence of literal text and references to results of earlier steps.
type resultTemplate []templateSegment

type templateSegment struct {
	Text     string
	Ref      string // step-NAME/RESULT, optionally followed by [*], [INDEX] or [KEY]
	Artifact string // steps.STEP.outputs.NAME or steps.STEP.inputs.NAME
}

type whenExpression struct {
	Input    resultTemplate
	Operator string
	Values   []resultTemplate
	CEL      resultTemplate // if set, the other fields are ignored
}

// validateResultRef rejects a result reference that could escape the step directories.
func validateResultRef(ref string) error {
	container, rest, ok := strings.Cut(ref, "/")
	result, _, _ := strings.Cut(rest, "[")
	isContainer := isFileName(container) && !strings.ContainsRune(container, '[')
	if !ok || !isContainer || !isFileName(result) {
		return fmt.Errorf("%q: want the format STEP/RESULT", ref)
	}
	return nil
}

// parseTemplate splits text into literal parts and references to earlier steps' results or artifacts.
// If marker is "m", a reference looks like $(m=step-build/digest). Any other $(...) is literal.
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

func parseTemplates(texts []string, marker string) (templates []resultTemplate, _ error) {
	for _, text := range texts {
		t, err := parseTemplate(text, marker)
		if err != nil {
			return nil, err
		}
		templates = append(templates, t)
	}
	return templates, nil
}

// parseWhen decodes and validates the concatenated values of -when and -when_text.
func parseWhen(raw, marker string) ([]whenExpression, error) {
	var written []struct {
		Input    string   `json:"input"`
		Operator string   `json:"operator"`
		Values   []string `json:"values"`
		CEL      string   `json:"cel"`
	}
	if err := json.Unmarshal([]byte(raw), &written); err != nil {
		return nil, fmt.Errorf("-when: %w", err)
	}
	expressions := make([]whenExpression, len(written))
	for i, w := range written {
		if w.CEL == "" && w.Operator != "in" && w.Operator != "notin" {
			return nil, fmt.Errorf("-when: operator %q: must be in or notin", w.Operator)
		}
		t, err := parseTemplates(append([]string{w.CEL, w.Input}, w.Values...), marker)
		if err != nil {
			return nil, fmt.Errorf("-when: %w", err)
		}
		expressions[i] = whenExpression{CEL: t[0], Input: t[1], Operator: w.Operator, Values: t[2:]}
	}
	return expressions, nil
}
