package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// annotationsPage is the path of the annotation reference, relative to this package. The page's entries are generated from crds/keys.go.
const annotationsPage = "../../../docs/reference/annotations.md"

// annotationEntry matches one annotation's entry in annotationsPage. It captures the key, the description, and the kinds listed after "Set on".
var annotationEntry = regexp.MustCompile("(?s)\n### `(millrace\\.dev/[a-z-]+)`\n\n(This annotation .*?\n- Set on: (.*?))\n- See: ")

// userAnnotations returns a JSON Schema for each annotation that users can set. The result is indexed by kind, and then by annotation key.
func userAnnotations() (map[string]jsonSchema, error) {
	page, err := os.ReadFile(annotationsPage)
	if err != nil {
		return nil, err
	}
	entries := annotationEntry.FindAllStringSubmatch(string(page), -1)
	if len(entries) == 0 {
		return nil, fmt.Errorf("found no annotations in %s; update annotationEntry to match its format", annotationsPage)
	}
	byKind := map[string]jsonSchema{"Pipeline": {}, "PipelineRun": {}, "Task": {}, "TaskRun": {}}
	for _, entry := range entries {
		for word := range strings.FieldsSeq(strings.ReplaceAll(entry[3], ",", " ")) {
			if annotations, ok := byKind[word]; ok {
				annotations[entry[1]] = jsonSchema{"type": "string", "description": entry[2], "markdownDescription": entry[2]}
			}
		}
	}
	return byKind, nil
}
