package settings

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"millrace/internal/config/option"
	"millrace/internal/yamlread"
)

// caseInsensitive accepts any letter case, as Tekton does.

type caseInsensitive struct{ option.Value }

func (v caseInsensitive) Set(text string) error { return v.Value.Set(strings.ToLower(text)) }

// choice is option.Choice, ignoring case.
func choice[T ~string](field *T, words ...T) option.Value {
	return caseInsensitive{option.Choice(field, words...)}
}

func parseLowercaseList(text string) ([]string, error) { return parseList(strings.ToLower(text)) }

// errPartlyApplied is returned for a value that took effect as on Tekton, but not as written.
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

// trim removes surrounding white space, but keeps the indentation of YAML.
func trim(k Key, text string) string {
	if k.Type() == "YAML" {
		return strings.TrimRight(text, " \t\r\n")
	}
	return strings.TrimSpace(text)
}

// tektonStartsWith reports whether Tekton loads an unusable value, such as a negative limit.
func tektonStartsWith(k Key, text string) bool {
	switch k.Type() {
	case "integer", "minutes":
		n, err := strconv.Atoi(text)
		return err == nil && (k.Name != "max-result-size" || n < resultSizeLimit)
	case "duration":
		_, err := time.ParseDuration(text)
		return err == nil
	default:
		// Tekton parses the first only for a run, and defaults the second.
		return k.Name == "default-task-run-workspace-binding" || k.Name == "enable-informer-cache-transforms"
	}
}
