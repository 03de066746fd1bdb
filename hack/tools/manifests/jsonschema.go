package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"
)

// crdsDir is the directory of the CRD manifests, relative to this package.
const crdsDir = "../../../crds"

// combinedSchema is the file name of the schema that covers every kind.
const combinedSchema = "millrace.schema.json"

// A jsonSchema is a JSON Schema. It uses draft 7, the version that editors support most widely.
type jsonSchema = map[string]any

// writeSchemas writes the JSON Schemas for editors into the directory out.
func writeSchemas(out string) error {
	schemas, err := editorSchemas()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(out, 0o755); err != nil {
		return err
	}
	for name, schema := range schemas {
		text, err := json.Marshal(schema)
		if err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(out, name), append(text, '\n'), 0o644); err != nil {
			return err
		}
	}
	fmt.Println(filepath.Join(out, combinedSchema))
	return nil
}

// editorSchemas returns the schemas by file name: one for each kind, and one that covers all kinds. No file refers to another.
func editorSchemas() (map[string]jsonSchema, error) {
	definitions, err := readCRDs()
	if err != nil {
		return nil, err
	}
	annotations, err := userAnnotations()
	if err != nil {
		return nil, err
	}
	// Every pipelineSpec field reuses the schema of a Pipeline's spec, because the CRDs leave out many of pipelineSpec's subfields and descriptions.
	pipelineSpec := convert(definitions["Pipeline"].Versions[0].Schema.OpenAPIV3Schema.Properties["spec"], true)
	shared := jsonSchema{"pipelineSpec": nullable(pipelineSpec)}

	files, kinds := map[string]jsonSchema{}, slices.Sorted(maps.Keys(definitions))
	knownKind := jsonSchema{"required": []string{"kind"}, "properties": jsonSchema{"kind": jsonSchema{"enum": kinds}}}
	cases := make([]jsonSchema, 0, 1+len(kinds))
	cases = append(cases, when("apiVersion", jsonSchema{"enum": []string{"tekton.dev/v1", "tekton.dev/v1beta1"}}, knownKind))
	for _, kind := range kinds {
		schema := kindSchema(definitions[kind], annotations[kind])
		// Also match the API group, because other projects have kinds with the same names.
		inGroup := when("apiVersion", jsonSchema{"pattern": `^([a-z]+\.)?tekton\.dev(/|$)`}, schema)
		cases = append(cases, when("kind", jsonSchema{"const": kind}, inGroup))
		file := document(kind, schema)
		if strings.HasPrefix(kind, "Pipeline") {
			file["definitions"] = shared
		}
		files[strings.ToLower(kind)+".schema.json"] = file
	}
	files[combinedSchema] = document("Millrace", jsonSchema{"allOf": cases, "definitions": shared})
	return files, nil
}

// readCRDs returns the CRDs by kind.
func readCRDs() (map[string]apiextensionsv1.CustomResourceDefinitionSpec, error) {
	names, err := filepath.Glob(filepath.Join(crdsDir, "*tekton.dev_*.yaml"))
	if err != nil || len(names) == 0 {
		return nil, fmt.Errorf("found no CRDs in %s; run this program in its own directory", crdsDir)
	}
	definitions := map[string]apiextensionsv1.CustomResourceDefinitionSpec{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		var definition apiextensionsv1.CustomResourceDefinition
		if err := yaml.UnmarshalStrict(text, &definition); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		definitions[definition.Spec.Names.Kind] = definition.Spec
	}
	return definitions, nil
}

func document(title string, schema jsonSchema) jsonSchema {
	file := jsonSchema{"$schema": "http://json-schema.org/draft-07/schema#", "title": title}
	maps.Copy(file, schema)
	return file
}

// when returns a JSON Schema if/then rule. If an object's field matches the schema `condition`, the whole object must match the schema `then`.
func when(field string, condition, then jsonSchema) jsonSchema {
	return jsonSchema{"if": jsonSchema{"type": "object", "required": []string{field}, "properties": jsonSchema{field: condition}}, "then": then}
}

// kindSchema returns the schema of one kind. An object's apiVersion selects the version that the object is validated against.
func kindSchema(definition apiextensionsv1.CustomResourceDefinitionSpec, annotations jsonSchema) jsonSchema {
	var apiVersions []string
	var cases []jsonSchema
	for _, version := range definition.Versions {
		if !version.Served {
			continue
		}
		root := version.Schema.OpenAPIV3Schema
		// The CRD does not list every field of a version that needs conversion, such as v1beta1. So allow unknown fields in that version's spec.
		strict := version.Storage || definition.Conversion == nil
		spec := nullable(convert(root.Properties["spec"], strict))
		if strict && definition.Names.Kind == "Pipeline" {
			spec = pipelineSpecRef(root.Properties["spec"])
		}
		properties := jsonSchema{"apiVersion": jsonSchema{}, "kind": jsonSchema{}, "metadata": objectMeta(annotations), "spec": spec}
		if status, ok := root.Properties["status"]; ok {
			properties["status"] = jsonSchema{"description": status.Description} // the API server ignores the status when a manifest is applied
		}
		apiVersion := definition.Group + "/" + version.Name
		apiVersions = append(apiVersions, apiVersion)
		cases = append(cases, when("apiVersion", jsonSchema{"const": apiVersion}, jsonSchema{"properties": properties, "additionalProperties": false}))
	}
	return jsonSchema{
		"required": []string{"apiVersion", "kind"},
		"properties": jsonSchema{
			"apiVersion": jsonSchema{"enum": apiVersions},
			"kind":       jsonSchema{"enum": []string{definition.Names.Kind}, "description": definition.Versions[0].Schema.OpenAPIV3Schema.Description},
		},
		"allOf": cases,
	}
}

func pipelineSpecRef(props apiextensionsv1.JSONSchemaProps) jsonSchema {
	return jsonSchema{"$ref": "#/definitions/pipelineSpec", "description": props.Description}
}

// convert translates a CRD's schema to JSON Schema, and drops the CEL rules. If strict is set, the result rejects unknown fields even where the
// CRD preserves them, because the webhook would reject them anyway. An object whose schema lists no fields still accepts any field.
func convert(props apiextensionsv1.JSONSchemaProps, strict bool) jsonSchema {
	schema := constraints(props)
	if props.Items != nil {
		items := convert(*props.Items.Schema, strict)
		if items["type"] == "string" {
			items = nullable(items)
		}
		schema["items"] = items
	}
	if props.AdditionalProperties != nil {
		schema["additionalProperties"] = nullable(convert(*props.AdditionalProperties.Schema, strict))
	}
	if len(props.Properties) == 0 {
		return schema
	}
	properties := jsonSchema{}
	for name, property := range props.Properties {
		_, isObjectMeta := property.Properties["finalizers"]
		switch {
		case strict && name == "pipelineSpec":
			properties[name] = pipelineSpecRef(property)
		case isObjectMeta:
			properties[name] = objectMeta(nil)
		case slices.Contains(props.Required, name):
			properties[name] = convert(property, strict)
		default:
			properties[name] = nullable(convert(property, strict))
		}
	}
	schema["properties"], schema["additionalProperties"] = properties, !strict
	return schema
}

// constraints translates the simple keywords of a CRD schema, such as type, enum and maxLength, to JSON Schema. It skips nested schemas.
func constraints(props apiextensionsv1.JSONSchemaProps) jsonSchema {
	schema := jsonSchema{}
	for keyword, value := range map[string]string{"type": props.Type, "description": props.Description, "pattern": props.Pattern} {
		if value != "" {
			schema[keyword] = value
		}
	}
	for keyword, value := range map[string]*int64{"minLength": props.MinLength, "maxLength": props.MaxLength, "maxItems": props.MaxItems} {
		if value != nil {
			schema[keyword] = *value
		}
	}
	if props.Minimum != nil {
		schema["minimum"] = *props.Minimum
	}
	if props.Enum != nil {
		schema["enum"] = props.Enum
	}
	if props.Required != nil {
		schema["required"] = props.Required
	}
	if props.XIntOrString {
		schema["type"] = []string{"string", "number"} // the webhook accepts a quantity such as 0.5
	}
	return schema
}

// nullable lets a schema accept null. A YAML key without a value is null, and the API server treats it as absent.
func nullable(schema jsonSchema) jsonSchema {
	switch types := schema["type"].(type) {
	case string:
		schema["type"] = []string{types, "null"}
	case []string:
		schema["type"] = append(types, "null")
	}
	if values, ok := schema["enum"].([]apiextensionsv1.JSON); ok {
		schema["enum"] = append(slices.Clip(values), apiextensionsv1.JSON{Raw: []byte("null")})
	}
	return schema
}

// objectMeta returns the schema of metadata, which a CRD does not spell out. Editors offer the given annotations as completions.
func objectMeta(annotations jsonSchema) jsonSchema {
	text := func(description string) jsonSchema {
		return nullable(jsonSchema{"type": "string", "description": description})
	}
	textMap := func(description string, known jsonSchema) jsonSchema {
		schema := jsonSchema{"type": "object", "description": description, "additionalProperties": nullable(jsonSchema{"type": "string"})}
		if known != nil {
			schema["properties"] = known
		}
		return nullable(schema)
	}
	properties := jsonSchema{
		"name":         text("The object's name, which is unique in its namespace."),
		"generateName": text("A prefix from which kubectl create generates a unique name."),
		"namespace":    text("The object's namespace."),
		"labels":       textMap("Labels select and group objects.", nil),
		"annotations":  textMap("Annotations hold settings and data for tools. Each value must be a string.", annotations),
	}
	for name := range strings.FieldsSeq(`creationTimestamp deletionGracePeriodSeconds deletionTimestamp finalizers generation
		managedFields ownerReferences resourceVersion selfLink uid`) {
		properties[name] = jsonSchema{"doNotSuggest": true} // tells yaml-language-server not to offer this field as a completion
	}
	return nullable(jsonSchema{"type": "object", "properties": properties, "additionalProperties": false})
}
