package apiserver

import "k8s.io/apimachinery/pkg/runtime/schema"

// Custom describes an additional custom resource with a status subresource. object must return a pointer to a new value
// of the Go type, from which the schema is derived.
func Custom(of schema.GroupVersionResource, kind string, object func() any) *Resource {
	return &Resource{GroupVersionResource: of, Kind: kind, status: true, custom: object}
}
