package config

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"millrace/internal/base/yamlread"
	"millrace/internal/controller/config/option"
)

// The apiVersion and kind of the config file.
const (
	APIVersion = "config.millrace.dev/v1alpha1"
	Kind       = "ControllerConfiguration"
)

// readConfigFile returns the file's values as text, keyed by dotted path. It rejects unknown
// fields.
func readConfigFile(name string, fields map[string]option.Value) (map[string]string, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, fmt.Errorf("config file: %w", err)
	}
	defer file.Close()
	raw, err := io.ReadAll(io.LimitReader(file, yamlread.MaxBytes+1))
	if err != nil {
		return nil, fmt.Errorf("config file: %w", err)
	}
	values, err := parseConfigFile(raw, fields)
	if err != nil {
		return nil, fmt.Errorf("config file %s: %w", name, err)
	}
	return values, nil
}

func parseConfigFile(raw []byte, fields map[string]option.Value) (map[string]string, error) {
	asJSON, err := yamlread.ToJSON(raw)
	if err != nil {
		return nil, err
	}
	var object map[string]any
	decoder := json.NewDecoder(bytes.NewReader(asJSON))
	decoder.UseNumber()
	if decoder.Decode(&object) != nil {
		return nil, errors.New(`the file is not a YAML mapping: write one "key: value" on each line, starting with apiVersion`)
	}
	for _, required := range [...]struct{ field, want string }{{"apiVersion", APIVersion}, {"kind", Kind}} {
		switch actual, values := object[required.field]; {
		case !values:
			return nil, fmt.Errorf("missing field %s: want %s", required.field, required.want)
		case actual != required.want:
			return nil, fmt.Errorf("%s is %v: want %s", required.field, actual, required.want)
		}
		delete(object, required.field)
	}
	values := map[string]string{}
	return values, flattenFields(values, "", object, fields)
}

// flattenFields adds an object's nested fields to values, keyed by dotted path. It visits fields in
// sorted order, so that the error is deterministic.
func flattenFields(values map[string]string, prefix string, object map[string]any, fields map[string]option.Value) error {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		path := prefix + name
		target, isField := fields[path]
		if !isField && !isConfigSection(path, fields) {
			return fmt.Errorf("unknown field %q%s", path, suggestField(path, fields))
		}
		if object[name] == nil {
			continue // an empty field or section keeps its defaults
		}
		if isField {
			text, err := target.FromJSON(object[name])
			if err != nil {
				return fmt.Errorf("%s %w", path, err)
			}
			values[path] = text
			continue
		}
		inner, isObject := object[name].(map[string]any)
		if !isObject {
			return fmt.Errorf("%s must be a section: put its fields on indented lines below it", path)
		}
		if err := flattenFields(values, path+".", inner, fields); err != nil {
			return err
		}
	}
	return nil
}

func isConfigSection(path string, fields map[string]option.Value) bool {
	for field := range fields {
		if strings.HasPrefix(field, path+".") {
			return true
		}
	}
	return false
}

func suggestField(written string, fields map[string]option.Value) string {
	best := yamlread.Nearest(written, slices.Sorted(maps.Keys(fields)))
	if best == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", best)
}
