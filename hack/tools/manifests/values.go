package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
)

// interfaceLists is the directory whose text files list the controller's flags and ConfigMap keys. "make lint" checks that the lists are complete.
const interfaceLists = "../../../test/util/released/lists"

// writeValuesSchema converts the chart's values.schema.yaml to JSON, and adds the names of the controller's flags and ConfigMap keys.
func writeValuesSchema(chart string) error {
	source := filepath.Join(chart, "values.schema.yaml")
	var schema object
	if err := readYAML(source, &schema); err != nil {
		return err
	}
	definitions := object{}
	for _, d := range []struct{ name, list, prefix string }{
		{"flags", "flags.txt", "millrace --"},
		{"feature-flags", "config.txt", "configmap feature-flags "},
		{"config-defaults", "config.txt", "configmap config-defaults "},
	} {
		list, err := os.ReadFile(filepath.Join(interfaceLists, d.list))
		if err != nil {
			return err
		}
		properties := object{}
		for _, match := range regexp.MustCompile(`(?m)^`+d.prefix+`(\S+)$`).FindAllSubmatch(list, -1) {
			properties[string(match[1])] = object{"type": []string{"string", "number", "boolean", "array", "object"}}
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
