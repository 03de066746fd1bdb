package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/controller-tools/pkg/crd"
)

//go:embed descriptions.txt
var descriptionsText string

// descriptionTable maps TYPE.FIELD or *.FIELD to a short description of a Kubernetes field.
type descriptionTable map[string]string

func parseDescriptions(text string) (descriptionTable, error) {
	w, section := descriptionTable{}, ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		field, sentence, isField := strings.Cut(line, " ")
		switch {
		case line == "" || strings.HasPrefix(line, "#"):
		case !isField:
			section = line
		case w[section+"."+field] != "":
			return nil, fmt.Errorf("duplicate description for %s.%s", section, field)
		default:
			w[section+"."+field] = sentence
		}
	}
	return w, nil
}

// lookup returns a field's description and its key in the table.
func (w descriptionTable) lookup(typeName, field string) (sentence, key string) {
	for _, key := range []string{typeName + "." + field, "*." + field} {
		if sentence, ok := w[key]; ok {
			return sentence, key
		}
	}
	return "", ""
}

// externalMarker is a temporary prefix on the descriptions of embedded Kubernetes fields, which may be dropped if the CRD is too large.
const externalMarker = "\x00"

// describe sets the field descriptions of an embedded Kubernetes type, with a prefix that marks them as safe to drop.
func (w descriptionTable) describe(typeName string, props *apiextensionsv1.JSONSchemaProps, used map[string]bool) error {
	for field, property := range props.Properties {
		sentence, key := w.lookup(typeName, field)
		if sentence == "" {
			return fmt.Errorf("descriptions.txt has no entry for %s.%s", typeName, field)
		}
		used[key] = true
		property.Description = externalMarker + sentence
		props.Properties[field] = property
	}
	return nil
}

// sizeBudget is the target size of a CRD in bytes. It leaves room for new fields below the 240,000-byte limit in package crds.
const sizeBudget = 237_000

// fitDescriptions drops the descriptions of Kubernetes fields, deepest first, until the CRD fits in
// sizeBudget. Only PipelineRun is large enough to lose any.
func fitDescriptions(definition *apiextensionsv1.CustomResourceDefinition) error {
	for levels := maxDepth; ; levels-- {
		candidate := definition.DeepCopy()
		for i := range candidate.Spec.Versions {
			crd.EditSchema(candidate.Spec.Versions[i].Schema.OpenAPIV3Schema, depthLimit(levels))
		}
		text, err := json.Marshal(candidate)
		if err != nil {
			return err
		}
		if len(text) < sizeBudget || levels == 0 {
			*definition = *candidate
			return nil
		}
	}
}

// maxDepth exceeds the depth of every schema.
const maxDepth = 40

// A depthLimit is a schema visitor that drops the descriptions of embedded Kubernetes fields nested deeper than the limit.
// It removes the temporary externalMarker prefix from the descriptions that remain.
type depthLimit int

// Visit implements crd.SchemaVisitor. It is called with nil after all children of a node have been visited.
func (levels depthLimit) Visit(props *apiextensionsv1.JSONSchemaProps) crd.SchemaVisitor {
	if props == nil {
		return levels
	}
	if sentence, external := strings.CutPrefix(props.Description, externalMarker); external {
		props.Description = ""
		if levels > 0 {
			props.Description = sentence
		}
	}
	return levels - 1
}
