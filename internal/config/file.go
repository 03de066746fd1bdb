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

	"millrace/internal/config/option"
	"millrace/internal/yamlread"
)

// The config file is versioned as objects of Kubernetes are, and those of its
// components: what a later version of Millrace reads otherwise has another apiVersion.
const (
	APIVersion = "config.millrace.dev/v1alpha1"
	Kind       = "ControllerConfiguration"
)

// readConfigFile returns what a config file says, as text, by the paths of its fields,
// which must be among those of fields. It is one YAML document.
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
	given, err := parseConfigFile(raw, fields)
	if err != nil {
		return nil, fmt.Errorf("config file %s: %w", name, err)
	}
	return given, nil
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
		return nil, errors.New(`want fields: write one "key: value" on each line, starting with apiVersion`)
	}
	for _, head := range [...]struct{ field, want string }{{"apiVersion", APIVersion}, {"kind", Kind}} {
		switch is, given := object[head.field]; {
		case !given:
			return nil, fmt.Errorf("there is no %s: want %s", head.field, head.want)
		case is != head.want:
			return nil, fmt.Errorf("%s is %v: want %s", head.field, is, head.want)
		}
		delete(object, head.field)
	}
	given := map[string]string{}
	return given, collect(given, "", object, fields)
}

// collect puts the fields of an object, and of the objects in it, into given. The first
// one that is wrong, in their order, is the error.
func collect(given map[string]string, prefix string, object map[string]any, fields map[string]option.Value) error {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		path := prefix + name
		to, isField := fields[path]
		if !isField && !isPart(path, fields) {
			return fmt.Errorf("unknown field %q%s", path, nearest(path, fields))
		}
		if object[name] == nil {
			continue // an empty field or section keeps its defaults
		}
		if isField {
			text, err := to.FromJSON(object[name])
			if err != nil {
				return fmt.Errorf("%s %w", path, err)
			}
			given[path] = text
			continue
		}
		inner, isObject := object[name].(map[string]any)
		if !isObject {
			return fmt.Errorf("%s must be a section: put its fields on indented lines below it", path)
		}
		if err := collect(given, path+".", inner, fields); err != nil {
			return err
		}
	}
	return nil
}

// isPart tells whether there are fields below the path.
func isPart(path string, fields map[string]option.Value) bool {
	for field := range fields {
		if strings.HasPrefix(field, path+".") {
			return true
		}
	}
	return false
}

// nearest asks for the field that was meant, if one is not far from what was written.
func nearest(written string, fields map[string]option.Value) string {
	best := yamlread.Nearest(written, slices.Sorted(maps.Keys(fields)))
	if best == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", best)
}
