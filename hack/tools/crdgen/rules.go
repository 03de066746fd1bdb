package main

import apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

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
