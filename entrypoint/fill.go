package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A template is a text with results of earlier steps in it: pieces of text and
// references to results, one after the other. The pieces come apart on the command
// line, so that no text, whatever it holds, is taken for a reference.
type template []piece

type piece struct {
	Text string `json:"text,omitempty"`
	Ref  string `json:"ref,omitempty"` // step-a/result, with [*], [0] or [key] for a part of it

	Artifact string `json:"-"` // see artifactText
}

// variable is an environment variable of the command.
type variable struct {
	name  string
	value template
}

// condition is one of those that the step runs under.
type condition struct {
	Input    template   `json:"input"`
	Operator string     `json:"operator"`
	Values   []template `json:"values"`
	CEL      template   `json:"cel"` // replaces the other fields
}

// checkRef keeps a reference inside the directories of the steps.
func checkRef(ref string) error {
	container, rest, ok := strings.Cut(ref, "/")
	result, _, _ := strings.Cut(rest, "[")
	if !ok || strings.ContainsRune(container, '[') || container == "" || container == ".." || container == "." || result == "" || result == ".." || result == "." || strings.ContainsRune(result, '/') {
		return fmt.Errorf("%q: want step/result", ref)
	}
	return nil
}

// templates reads -arg, -env, -text and -ref: the first two begin a template, the
// others go on with it.
type templates struct {
	of      *step
	current func(piece)
}

func (t *templates) argument(index string) error {
	i, err := strconv.Atoi(index)
	if err != nil || i < 0 {
		return errors.New("want the number of an argument")
	}
	if t.of.arguments == nil {
		t.of.arguments = map[int]template{}
	}
	t.of.arguments[i] = template{}
	t.current = func(p piece) { t.of.arguments[i] = append(t.of.arguments[i], p) }
	return nil
}

func (t *templates) variable(name string) error {
	t.of.environment = append(t.of.environment, variable{name: name})
	last := len(t.of.environment) - 1
	t.current = func(p piece) {
		t.of.environment[last].value = append(t.of.environment[last].value, p)
	}
	return nil
}

func (t *templates) text(text string) error { return t.add(piece{Text: text}) }

func (t *templates) ref(ref string) error {
	if err := checkRef(ref); err != nil {
		return err
	}
	return t.add(piece{Ref: ref})
}

func (t *templates) add(p piece) error {
	if t.current == nil {
		return errors.New("comes after -arg or -env")
	}
	t.current(p)
	return nil
}

// readConditions reads what the pieces of -when come to.
func readConditions(raw string) ([]condition, error) {
	var all []condition
	if err := json.Unmarshal([]byte(raw), &all); err != nil {
		return nil, fmt.Errorf("-when: %w", err)
	}
	for _, c := range all {
		if len(c.CEL) == 0 && c.Operator != "in" && c.Operator != "notin" {
			return nil, fmt.Errorf("-when: operator %q: must be in or notin", c.Operator)
		}
		for _, p := range slices.Concat(append(c.Values, c.Input, c.CEL)...) {
			if p.Ref != "" && checkRef(p.Ref) != nil {
				return nil, fmt.Errorf("-when: %w", checkRef(p.Ref))
			}
		}
	}
	return all, nil
}
