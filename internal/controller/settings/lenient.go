package settings

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"millrace/internal/base/yamlread"
	"millrace/internal/controller/config/option"
)

// caseInsensitiveValue wraps an option so that it accepts any letter case, as Tekton does.

type caseInsensitiveValue struct{ option.Value }

func (v caseInsensitiveValue) Set(text string) error { return v.Value.Set(strings.ToLower(text)) }

// caseInsensitiveChoice is like option.Choice, but ignores letter case.
func caseInsensitiveChoice[T ~string](field *T, words ...T) option.Value {
	return caseInsensitiveValue{option.Choice(field, words...)}
}

func parseLowercaseList(text string) ([]string, error) { return parseList(strings.ToLower(text)) }

// errPartlyApplied means that a value was applied but part of it was ignored, as in Tekton.
var errPartlyApplied = errors.New("the value is only partly applied")

type yamlValue[T any] struct{ option.Value }

func (v yamlValue[T]) Set(text string) error {
	if err := v.Value.Set(text); err != nil {
		return err
	}
	if warnings, _ := yamlread.DecodeLenient([]byte(text), new(T)); len(warnings) > 0 {
		return fmt.Errorf("%w: %w", errPartlyApplied, warnings[0])
	}
	return nil
}

func yamlOption[T any](field *T) option.Value {
	var none T
	parse := func(text string) (value T, err error) {
		if _, err = yamlread.DecodeLenient([]byte(text), &value); err != nil {
			return none, err
		}
		return value, nil
	}
	return yamlValue[T]{option.Of(field, none, "YAML", parse, func(value T) string {
		text, err := yaml.Marshal(value)
		if err != nil || string(text) == "null\n" {
			return ""
		}
		return string(text)
	})}
}

// finalTabs matches blank last lines that start with a tab, which a YAML parser rejects.
var finalTabs = regexp.MustCompile(`\n *\t\s*$`)

// trimValue removes surrounding white space from a setting's value. YAML keeps its indentation, and its final newline, which can
// belong to a block scalar.
func trimValue(k Key, text string) string {
	trimmed := strings.TrimSpace(text)
	if k.Type() == "YAML" && trimmed != "" {
		return finalTabs.ReplaceAllString(text, "\n")
	}
	return trimmed
}

// acceptedByTekton reports whether Tekton would start with a value that Millrace rejects, such as a
// negative limit.
func acceptedByTekton(k Key, text string) bool {
	switch k.Type() {
	case "integer":
		n, err := strconv.Atoi(text)
		return err == nil && (k.Name != "max-result-size" || n < resultSizeLimit)
	case "duration":
		_, err := time.ParseDuration(text)
		return err == nil
	default:
		// Tekton does not validate these settings at startup.
		return k.Name == "enable-informer-cache-transforms" || k.Name == "default-managed-by-label-value"
	}
}
