package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-tools/pkg/crd"
	"sigs.k8s.io/controller-tools/pkg/loader"
)

// parseAndTrim builds the schemas of all kinds and trims those of external types. It must run
// before flattening, which discards the package of each type.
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

// trimExternal removes descriptions (too large), defaults (the API server would store them in every
// object) and list types (a list map rejects duplicate environment variables).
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

// preserveUnknownFields keeps the API server from pruning a spec, so that package
// crds/fields sees its unknown fields. The setting is not inherited by objects that have
// their own properties, so each of them needs it.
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

// loosenArray gives a Schemaless array the items schema that a structural schema requires.
func loosenArray(props *apiextensionsv1.JSONSchemaProps) {
	if props.Type != "array" || props.Items != nil {
		return
	}
	props.XPreserveUnknownFields = nil
	props.Items = &apiextensionsv1.JSONSchemaPropsOrArray{
		Schema: &apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)},
	}
}

// allowEmptyProperty keeps a key of an object param or result that is declared as
// "key:" with no type. The API server would otherwise drop it as a null.
func allowEmptyProperty(props *apiextensionsv1.JSONSchemaProps) {
	if keys := props.Properties["properties"].AdditionalProperties; keys != nil && keys.Schema != nil {
		keys.Schema.Nullable = true
	}
}

// visitor calls a function for every node of a schema.
type visitor func(*apiextensionsv1.JSONSchemaProps)

// Visit implements crd.SchemaVisitor. props is nil after a node's children.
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
