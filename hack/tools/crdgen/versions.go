package main

import apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"

// setVersions sets the API versions that Tekton has for a kind. The first is the storage version.
func setVersions(definition *apiextensionsv1.CustomResourceDefinition) {
	spec := &definition.Spec
	stored := &spec.Versions[0]
	switch spec.Names.Kind {
	case "Task", "TaskRun", "Pipeline":
		serveBeta(definition, 4) // a depth of 4 reaches the fields of steps and pipeline tasks
	case "PipelineRun":
		serveBeta(definition, 2) // a greater depth would make this CRD too large
	case "CustomRun":
		stored.Name = "v1beta1"
	case "VerificationPolicy":
		stored.Name = "v1alpha1"
	case "StepAction":
		// All versions have the same fields, so the API server converts them without a webhook.
		for _, name := range []string{"v1beta1", "v1alpha1"} {
			older := *stored.DeepCopy()
			older.Name, older.Storage = name, false
			spec.Versions = append(spec.Versions, older)
		}
	case "ResolutionRequest":
		spec.Group, stored.Name = "resolution.tekton.dev", "v1beta1" // the API that Tekton's resolvers watch
		definition.Name = spec.Names.Plural + "." + spec.Group
		// v1alpha1 is listed but not served. On a cluster that ran an early Tekton, the CRD's status.storedVersions contains v1alpha1.
		// The API server would reject a CRD update that omits that version.
		schema := &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: new(looseSchema(*stored.Schema.OpenAPIV3Schema, 0))}
		spec.Versions = append(spec.Versions, apiextensionsv1.CustomResourceDefinitionVersion{Name: "v1alpha1", Schema: schema})
	}
}

// serveBeta adds v1beta1 to a v1 CRD. The v1beta1 schema checks field types only to the given depth, because a second full
// schema would make the CRD too large. The admission webhook validates the rest after conversion to v1.
func serveBeta(definition *apiextensionsv1.CustomResourceDefinition, depth int) {
	beta := *definition.Spec.Versions[0].DeepCopy()
	beta.Name, beta.Storage = "v1beta1", false
	beta.SelectableFields = nil // the selectable fields are v1 paths, which do not apply to v1beta1
	root := beta.Schema.OpenAPIV3Schema
	root.Description += " Version v1beta1 is served for compatibility. See v1 for the field descriptions."
	root.Properties["spec"] = looseSchema(root.Properties["spec"], depth)
	if status, ok := root.Properties["status"]; ok {
		root.Properties["status"] = looseSchema(status, 1)
	}
	definition.Spec.Versions = append(definition.Spec.Versions, beta)
	definition.Spec.Conversion = &apiextensionsv1.CustomResourceConversion{
		Strategy: apiextensionsv1.WebhookConverter,
		Webhook: &apiextensionsv1.WebhookConversion{
			// The controller generates its certificates and writes the caBundle.
			ClientConfig: &apiextensionsv1.WebhookClientConfig{
				Service: &apiextensionsv1.ServiceReference{
					Namespace: "tekton-pipelines", Name: "millrace-webhook", Path: new("/convert"), Port: new(int32(443)),
				},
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
		result.XPreserveUnknownFields = new(true)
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
