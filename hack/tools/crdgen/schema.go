package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-tools/pkg/crd"
	"sigs.k8s.io/controller-tools/pkg/loader"
)

// parseAndTrim builds the schemas of all kinds and shrinks the schemas of embedded Kubernetes types. It must run before
// controller-tools inlines type references, because an inlined schema no longer shows which Go package it came from.
func parseAndTrim(parser *crd.Parser, crdsPackage *loader.Package, kinds []schema.GroupKind) error {
	table, err := parseDescriptions(descriptionsText)
	if err != nil {
		return err
	}
	used := map[string]bool{}
	// A ParamValue accepts any JSON, because a structural schema cannot express a union type.
	parser.Schemata[crd.TypeIdent{Package: crdsPackage, Name: "ParamValue"}] = apiextensionsv1.JSONSchemaProps{XPreserveUnknownFields: new(true)}
	for _, kind := range kinds {
		parser.NeedSchemaFor(crd.TypeIdent{Package: crdsPackage, Name: kind.Kind})
	}
	for ident, props := range parser.Schemata {
		if ident.Package == crdsPackage {
			continue
		}
		crd.EditSchema(&props, visitor(trimExternal))
		if ident.Name == "ObjectMeta" {
			// Accept `creationTimestamp: null`, which users paste from kubectl output.
			props.Properties["creationTimestamp"] = apiextensionsv1.JSONSchemaProps{Type: "string", Format: "date-time", Nullable: true}
		}
		if err := table.describe(ident.Name, &props, used); err != nil {
			return err
		}
		parser.Schemata[ident] = props
	}
	for _, key := range slices.Sorted(maps.Keys(table)) {
		if !used[key] {
			return fmt.Errorf("descriptions.txt lists %s, which no type uses", key)
		}
	}
	return nil
}

// trimExternal removes three things from the schema of an embedded Kubernetes type: descriptions, which are too large; defaults,
// which would be stored in every object; and x-kubernetes-list-type, which would reject duplicate environment variables.
func trimExternal(props *apiextensionsv1.JSONSchemaProps) {
	props.Description = ""
	props.Default = nil
	props.XListType = nil
	props.XListMapKeys = nil
	props.XMapType = nil
}

// postProcess applies the changes that Go types and markers cannot express.
func postProcess(definition *apiextensionsv1.CustomResourceDefinition) error {
	crd.FixTopLevelMetadata(*definition)
	root := definition.Spec.Versions[0].Schema.OpenAPIV3Schema
	crd.EditSchema(root, visitor(loosenArray))
	crd.EditSchema(root, visitor(allowEmptyProperty))
	crd.EditSchema(root, visitor(reflow))
	dropCostlyRules(root, 0)
	preserveUnknownFields(definition.Spec.Names.Kind, root)
	setVersions(definition)
	return fitDescriptions(definition)
}

// preserveUnknownFields stops the API server from pruning unknown spec fields, so that Millrace can report those fields.
// It sets x-kubernetes-preserve-unknown-fields on every nested object, because nested objects do not inherit the setting.
func preserveUnknownFields(kind string, root *apiextensionsv1.JSONSchemaProps) {
	if kind == "ResolutionRequest" || kind == "VerificationPolicy" {
		return
	}
	spec := root.Properties["spec"]
	crd.EditSchema(&spec, visitor(func(props *apiextensionsv1.JSONSchemaProps) {
		if props.Type == "object" && props.AdditionalProperties == nil {
			props.XPreserveUnknownFields = new(true)
		}
	}))
	root.Properties["spec"] = spec
}

// reflow joins the lines of each paragraph of a description.
func reflow(props *apiextensionsv1.JSONSchemaProps) {
	paragraphs := strings.Split(props.Description, "\n\n")
	for i := range paragraphs {
		paragraphs[i] = strings.Join(strings.Fields(paragraphs[i]), " ")
	}
	props.Description = strings.Join(paragraphs, "\n\n")
}

// loosenArray lets an array without an items schema hold arbitrary objects. The API server requires an items schema for every array.
func loosenArray(props *apiextensionsv1.JSONSchemaProps) {
	if props.Type != "array" || props.Items != nil {
		return
	}
	props.XPreserveUnknownFields = nil
	props.Items = &apiextensionsv1.JSONSchemaPropsOrArray{
		Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)},
	}
}

// allowEmptyProperty allows null values in the properties of an object param or result. Users can declare a property
// as "key:" with no type, which is null in YAML, and the API server would otherwise drop that property.
func allowEmptyProperty(props *apiextensionsv1.JSONSchemaProps) {
	if keys := props.Properties["properties"].AdditionalProperties; keys != nil && keys.Schema != nil {
		keys.Schema.Nullable = true
	}
}

// visitor calls a function for every node of a schema.
type visitor func(*apiextensionsv1.JSONSchemaProps)

// Visit implements crd.SchemaVisitor. It is called with nil after all children of a node have been visited.
func (v visitor) Visit(props *apiextensionsv1.JSONSchemaProps) crd.SchemaVisitor {
	if props != nil {
		v(props)
	}
	return v
}

// dropCostlyRules removes CEL rules inside nested lists. The API server multiplies a rule's cost by
// the maximum list lengths, and for nested lists the product exceeds its limit. The lists cannot be
// capped, because Tekton does not cap them. The webhook enforces these rules instead.
func dropCostlyRules(props *apiextensionsv1.JSONSchemaProps, listDepth int) {
	if listDepth > 1 {
		props.XValidations = nil
	}
	for name, property := range props.Properties {
		dropCostlyRules(&property, listDepth)
		props.Properties[name] = property
	}
	if props.Items != nil {
		dropCostlyRules(props.Items.Schema, listDepth+1)
	}
	if props.AdditionalProperties != nil {
		dropCostlyRules(props.AdditionalProperties.Schema, listDepth+1)
	}
}
