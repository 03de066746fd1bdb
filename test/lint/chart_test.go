package lint

import (
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/test/util/golden"
)

// The names under flags and settings come from the golden lists of flags and config keys, which have their own tests.
func TestChartValuesMatchGoldenList(t *testing.T) {
	read := func(name string) (content map[string]any) {
		text, err := os.ReadFile("../../hack/chart/" + name)
		if err == nil {
			err = yaml.Unmarshal(text, &content)
		}
		if err != nil {
			t.Fatal(err)
		}
		return content
	}
	golden.CompareList(t, "testdata/chart-values.txt", chartValueEntries(t, "values", read("values.schema.yaml"), read("values.yaml")))
}

// chartValueEntries describes a value and those below it. A new property or enum member adds an entry. A new constraint changes one.
func chartValueEntries(t *testing.T, path string, schema map[string]any, defaultValue any) (entries []string) {
	t.Helper()
	constraints := map[string]any{}
	defaults, _ := defaultValue.(map[string]any)
	for keyword, content := range schema {
		switch keyword {
		case "$schema", "definitions", "description":
		case "properties":
			for name, child := range content.(map[string]any) {
				entries = append(entries, chartValueEntries(t, path+"."+name, child.(map[string]any), defaults[name])...)
			}
		case "items":
			constraints[keyword] = true
			entries = append(entries, chartValueEntries(t, path+"[]", content.(map[string]any), nil)...)
		case "enum":
			constraints[keyword] = true
			for _, member := range content.([]any) {
				entries = append(entries, fmt.Sprintf("%s=%v", path, member))
			}
		default:
			constraints[keyword] = content
		}
	}
	if schema["properties"] == nil && defaultValue != nil {
		constraints["default"] = defaultValue
	}
	text, err := json.Marshal(constraints)
	if err != nil {
		t.Fatal(err)
	}
	return append(entries, path+" "+string(text))
}
