package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/formats/podflag"
)

// A resultSubstituter replaces references to step results. As in Tekton, it stops at the first
// field that refers to a result that was never written, for example by a skipped step. That field
// and all later ones keep their references as text.
type resultSubstituter struct {
	marker          string           // the MARKER in $(MARKER=REFERENCE), the syntax for a reference to an earlier step's output
	markedEnv       []string         // names of the environment variables that may contain such references
	whenJSON        string           // the pieces of -when and -when_text, joined
	whenExpressions []whenExpression // parsed from whenJSON; the step is skipped unless all are true

	results          *resultStore
	hitMissingResult bool
}

func (sub *resultSubstituter) addFlags(f podflag.Set) {
	f.StringVar(&sub.marker, podflag.Marker, "",
		"replace $(`MARKER`=step/result) in the command, its arguments, -when and each -env; add [*], [0] or [key] for a part of the result")
	f.Func(podflag.Env, "`name` of an environment variable in which to substitute step results; may be repeated", repeatedFlag(&sub.markedEnv))
	f.Func(podflag.When, "a `piece` of the step's when expressions, in JSON; may be repeated", func(piece string) error {
		sub.whenJSON += piece
		return nil
	})
	f.Func(podflag.WhenText, "like -when, for `text` inside a JSON string, which the entrypoint escapes", func(text string) error {
		quoted, err := json.Marshal(text)
		sub.whenJSON += strings.TrimSuffix(strings.TrimPrefix(string(quoted), `"`), `"`)
		return err
	})
}

// substitute puts the results of earlier steps into the environment, the when expressions
// and the command, in that order. It reports whether the step should run.
func (sub *resultSubstituter) substitute(command *[]string) (shouldRun bool, err error) {
	for _, name := range sub.markedEnv {
		if err := sub.expandVariable(name); err != nil {
			// Ignore the error if a when expression skips the step anyway.
			if shouldRun, whenErr := sub.evaluateAllWhen(); whenErr == nil && !shouldRun {
				return false, nil
			}
			return false, err
		}
	}
	if shouldRun, err := sub.evaluateAllWhen(); err != nil || !shouldRun {
		return false, err
	}
	templates, err := parseTemplates(*command, sub.marker)
	if err != nil {
		return false, err
	}
	*command, err = sub.expandList(templates)
	return true, err
}

// expandVariable replaces the references to earlier steps' results in the named environment variable.
func (sub *resultSubstituter) expandVariable(name string) error {
	t, err := parseTemplate(os.Getenv(name), sub.marker)
	if err != nil || len(t) == 0 {
		return err
	}
	value, err := sub.expandString(t)
	if err != nil {
		return err
	}
	if strings.ContainsRune(value, 0) {
		return fmt.Errorf("variable %s cannot hold a result that contains NUL; read the result's file instead", name)
	}
	return os.Setenv(name, value)
}

// stopIfResultMissing stops the substitution if a field refers to a result that was never written.
func (sub *resultSubstituter) stopIfResultMissing(field ...resultTemplate) {
	for _, p := range slices.Concat(field...) {
		if p.Ref == "" || sub.hitMissingResult {
			continue
		}
		if _, err := sub.readResult(p.Ref); errors.Is(err, fs.ErrNotExist) {
			logf("step result %s was not written; this and all later step result references stay unsubstituted", formatAsVariable(p.Ref))
			sub.hitMissingResult = true
		}
	}
}

// formatAsVariable formats a result reference as $(steps.STEP.results.NAME).
func formatAsVariable(ref string) string {
	container, result, _ := strings.Cut(ref, "/")
	if name, key := splitResultKey(result); strings.Trim(key, "*0123456789") != "" {
		result = name + "." + key
	}
	return "$(steps." + strings.TrimPrefix(container, "step-") + ".results." + result + ")"
}

func splitResultKey(ref string) (whole, key string) {
	whole, key, _ = strings.Cut(ref, "[")
	return whole, strings.TrimSuffix(key, "]")
}

func (sub *resultSubstituter) evaluateAllWhen() (bool, error) {
	for _, c := range sub.whenExpressions {
		if holds, err := sub.evaluateWhen(c); err != nil || !holds {
			return false, err
		}
	}
	return true, nil
}

func (sub *resultSubstituter) evaluateWhen(c whenExpression) (bool, error) {
	if len(c.CEL) > 0 {
		parts, err := sub.splitTextAndValues(c.CEL)
		if err != nil {
			return false, err
		}
		return evaluateCEL(parts)
	}
	values, err := sub.expandList(c.Values)
	if err != nil {
		return false, err
	}
	input, err := sub.expandString(c.Input)
	return slices.Contains(values, input) == (c.Operator == "in"), err
}

// expandList substitutes results into each element. A reference to a whole array expands in place.
func (sub *resultSubstituter) expandList(field []resultTemplate) ([]string, error) {
	sub.stopIfResultMissing(field...)
	var out []string
	for _, t := range field {
		elements, err := sub.expandElement(t)
		if err != nil {
			return nil, err
		}
		if len(elements) == 0 {
			elements = []string{""} // Tekton turns an empty array into one empty string
		}
		out = append(out, elements...)
	}
	return out, nil
}

func (sub *resultSubstituter) expandElement(t resultTemplate) ([]string, error) {
	if sub.hitMissingResult || len(t) != 1 || !strings.HasSuffix(t[0].Ref, "[*]") {
		text, err := sub.expandString(t)
		return []string{text}, err
	}
	raw, err := sub.readResult(t[0].Ref)
	if err != nil {
		return nil, err
	}
	return parseArray(t[0].Ref, raw)
}

func (sub *resultSubstituter) expandString(t resultTemplate) (string, error) {
	parts, err := sub.splitTextAndValues(t)
	return strings.Join(parts, ""), err
}

// splitTextAndValues returns a template as alternating literal text and result values, text first.
func (sub *resultSubstituter) splitTextAndValues(t resultTemplate) ([]string, error) {
	sub.stopIfResultMissing(t)
	parts := []string{""}
	for _, p := range t {
		parts[len(parts)-1] += p.Text + sub.results.artifactText(p.Artifact)
		if p.Ref == "" {
			continue
		}
		value, err := sub.resolveRef(p.Ref)
		if err != nil {
			return nil, err
		}
		parts = append(parts, value, "")
	}
	return parts, nil
}

// resolveRef returns the unchanged text of the result that ref names, or the array element or object key that it selects.
func (sub *resultSubstituter) resolveRef(ref string) (string, error) {
	if sub.hitMissingResult {
		return formatAsVariable(ref), nil
	}
	raw, err := sub.readResult(ref)
	if err != nil {
		return "", err
	}
	_, key := splitResultKey(ref)
	switch key {
	case "":
		return string(raw), nil
	case "*":
		return "", fmt.Errorf("result %s: an array can only be a whole element of command or args", ref)
	}
	if i, err := strconv.Atoi(key); err == nil && !bytes.HasPrefix(bytes.TrimSpace(raw), []byte("{")) {
		array, err := parseArray(ref, raw)
		if err != nil {
			return "", err
		}
		if i < 0 || i >= len(array) {
			return "", fmt.Errorf("result %s: index out of range: the array has %d elements", ref, len(array))
		}
		return array[i], nil
	}
	var object map[string]string
	if len(raw) > 0 && json.Unmarshal(raw, &object) != nil {
		return "", fmt.Errorf("result %s is not a JSON object of strings; put numbers and booleans in quotes", ref)
	}
	return object[key], nil
}

func parseArray(ref string, raw []byte) ([]string, error) {
	var array []string
	if len(raw) > 0 && json.Unmarshal(raw, &array) != nil {
		return nil, fmt.Errorf("result %s is not a JSON array of strings; put numbers and booleans in quotes", ref)
	}
	return array, nil
}

func (sub *resultSubstituter) readResult(ref string) ([]byte, error) {
	whole, _ := splitResultKey(ref)
	container, name, _ := strings.Cut(whole, "/")
	dir, ok := sub.results.layout.stepResultsDir(container)
	if !ok {
		return nil, fmt.Errorf("result %s: %w", whole, fs.ErrNotExist)
	}
	raw, _, err := sub.results.readFile(filepath.Join(dir, name), 2)
	if errors.Is(err, fs.ErrPermission) {
		return nil, fmt.Errorf("result %s: %w; make the file readable by this step's user", whole, err)
	}
	if err != nil {
		return nil, fmt.Errorf("result %s: %w", whole, err)
	}
	return raw, nil
}
