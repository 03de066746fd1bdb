package main

import (
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

// serveBeta adds v1beta1 to a v1 kind, with a schema that checks types only to betaDepth. A second
// full schema would make the CRD too large. Admission validates after conversion.
func serveBeta(definition *apiextensionsv1.CustomResourceDefinition) {
	if !slices.Contains([]string{"Task", "TaskRun", "Pipeline", "PipelineRun"}, definition.Spec.Names.Kind) {
		return
	}
	beta := *definition.Spec.Versions[0].DeepCopy()
	beta.Name, beta.Storage = "v1beta1", false
	beta.SelectableFields = nil // they use v1 field paths
	root := beta.Schema.OpenAPIV3Schema
	root.Description += " Version v1beta1 is served for compatibility. See v1 for the field descriptions."
	root.Properties["spec"] = looseSchema(root.Properties["spec"], betaDepth(definition.Spec.Names.Kind))
	if status, ok := root.Properties["status"]; ok {
		root.Properties["status"] = looseSchema(status, 1)
	}
	definition.Spec.Versions = append(definition.Spec.Versions, beta)
	definition.Spec.Conversion = webhookConversion()
}

// betaDepth reaches the fields of steps and tasks, except in PipelineRun, the largest CRD.
func betaDepth(kind string) int {
	if kind == "PipelineRun" {
		return 2
	}
	return 4
}

func webhookConversion() *apiextensionsv1.CustomResourceConversion {
	path, port := "/convert", int32(443)
	return &apiextensionsv1.CustomResourceConversion{
		Strategy: apiextensionsv1.WebhookConverter,
		Webhook: &apiextensionsv1.WebhookConversion{
			// The controller generates its certificates and writes the caBundle.
			ClientConfig: &apiextensionsv1.WebhookClientConfig{
				Service: &apiextensionsv1.ServiceReference{Namespace: "tekton-pipelines", Name: "millrace-webhook", Path: &path, Port: &port},
			},
			ConversionReviewVersions: []string{"v1"},
		},
	}
}

// looseSchema keeps only the types of a schema, down to depth, and allows unknown fields.
func looseSchema(props apiextensionsv1.JSONSchemaProps, depth int) apiextensionsv1.JSONSchemaProps {
	result := apiextensionsv1.JSONSchemaProps{
		Type: props.Type, Nullable: props.Nullable,
		XIntOrString: props.XIntOrString, XPreserveUnknownFields: props.XPreserveUnknownFields,
	}
	switch props.Type {
	case "object":
		preserve := true
		result.XPreserveUnknownFields = &preserve
		if depth == 0 {
			break
		}
		result.Properties = map[string]apiextensionsv1.JSONSchemaProps{}
		for name, property := range props.Properties {
			result.Properties[name] = looseSchema(property, depth-1)
		}
	case "array":
		items := looseSchema(*props.Items.Schema, max(0, depth-1))
		result.Items = &apiextensionsv1.JSONSchemaPropsOrArray{Schema: &items}
	}
	return result
}

// addUnservedAlpha adds v1alpha1 of ResolutionRequest without serving it. A cluster that ran an
// early Tekton has it in status.storedVersions, and rejects a CRD that leaves it out.
func addUnservedAlpha(definition *apiextensionsv1.CustomResourceDefinition) {
	if definition.Spec.Names.Kind != "ResolutionRequest" {
		return
	}
	schema := looseSchema(*definition.Spec.Versions[0].Schema.OpenAPIV3Schema, 0)
	definition.Spec.Versions = append(definition.Spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{
		Name: "v1alpha1", Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &schema},
	})
}
