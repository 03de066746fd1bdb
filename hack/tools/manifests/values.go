package main

import (
	_ "embed"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// These golden files list the controller's flags and ConfigMap keys. "make lint" checks that they match the code.
const (
	flagList      = "../../../internal/cli/testdata/flags.txt"
	configKeyList = "../../../internal/controller/config/testdata/keys.txt"
)

// writeValuesSchema converts the chart's values.schema.yaml to JSON, and adds the names and types of the controller's flags and ConfigMap keys.
func writeValuesSchema(chart string) error {
	source := filepath.Join(chart, "values.schema.yaml")
	var schema object
	if err := readYAML(source, &schema); err != nil {
		return err
	}
	definitions := object{}
	for _, d := range []struct{ name, list, prefix string }{
		{"flags", flagList, "millrace --"},
		{"feature-flags", configKeyList, "configmap feature-flags "},
		{"config-defaults", configKeyList, "configmap config-defaults "},
	} {
		list, err := os.ReadFile(d.list)
		if err != nil {
			return err
		}
		properties := object{}
		for _, match := range regexp.MustCompile(`(?m)^`+d.prefix+`(\S+)$`).FindAllSubmatch(list, -1) {
			properties[string(match[1])] = valueSchema(d.name, string(match[1]))
		}
		definitions[d.name] = object{"type": "object", "additionalProperties": false, "properties": properties}
	}
	schema["definitions"] = definitions // safe to overwrite: the old definitions held only YAML anchors, which are already expanded
	text, err := json.MarshalIndent(schema, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(chart, "values.schema.json"), text, 0o644), os.Remove(source))
}

// valueTypes has a line of group, name, type and allowed words for each value that the controller parses at its start.
// A test in internal/controller/config writes it.
//
//go:embed valuetypes.txt
var valueTypes string

// valueSchema checks the syntax of a flag or setting. It leaves ranges to the controller.
func valueSchema(group, name string) object {
	var kind, words string
	for line := range strings.Lines(valueTypes) {
		if f := append(strings.Split(strings.TrimSpace(line), "\t"), ""); f[0] == group && f[1] == name {
			kind, words = f[2], f[3]
		}
	}
	schema := func(pattern string, otherTypes ...string) object {
		if group == "flags" { // the kubelet expands $(VARIABLE) in an argument, and the chart joins a list
			otherTypes = append(otherTypes, "array")
			pattern = `^(` + pattern + `)$|\$\(`
		} else { // an empty setting has its default
			pattern = `^\s*(` + pattern + `)?\s*$`
		}
		return object{"type": append(otherTypes, "string"), "pattern": pattern}
	}
	switch kind {
	case "boolean":
		s := schema("true|false|True|False|TRUE|FALSE|[tfTF01]", "boolean", "integer")
		s["minimum"], s["maximum"] = 0, 1
		return s
	case "integer", "minutes":
		return schema("[-+]?[0-9]+", "integer")
	case "duration":
		s := schema("[-+]?(0|([0-9.]+(ns|us|µs|μs|ms|s|m|h))+)", "integer")
		s["minimum"], s["maximum"] = 0, 0
		return s
	case "word":
		if group != "flags" {
			words = "(?i)" + words
		}
		return schema(words)
	default:
		return object{"type": []string{"string", "number", "boolean", "array", "object"}}
	}
}
