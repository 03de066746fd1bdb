package apiserver

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apimachinery/pkg/util/validation/field"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	openapierrors "k8s.io/kube-openapi/pkg/validation/errors"
	"k8s.io/kube-openapi/pkg/validation/spec"
	"k8s.io/kube-openapi/pkg/validation/strfmt"
	"k8s.io/kube-openapi/pkg/validation/validate"
)

const (
	preserveUnknownFields = "x-kubernetes-preserve-unknown-fields"
	embeddedResource      = "x-kubernetes-embedded-resource"
)

// A crdSchema is the schema of a CRD, in the forms that pruning, validation and field management need.
type crdSchema struct {
	shape   *shape
	openAPI *spec.Schema
	types   managedfields.TypeConverter
}

// A manifest has the fields of a CustomResourceDefinition that the server uses.
type manifest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Group string `json:"group"`
		Scope string `json:"scope"`
		Names struct {
			Plural string `json:"plural"`
			Kind   string `json:"kind"`
		} `json:"names"`
		Versions []manifestVersion `json:"versions"`
	} `json:"spec"`
}

type manifestVersion struct {
	Name         string         `json:"name"`
	Served       bool           `json:"served"`
	Storage      bool           `json:"storage"`
	Subresources map[string]any `json:"subresources"`
	Schema       struct {
		OpenAPI *spec.Schema `json:"openAPIV3Schema"`
	} `json:"schema"`
	SelectableFields []struct {
		JSONPath string `json:"jsonPath"`
	} `json:"selectableFields"`
}

// ParseCRDs returns the resources that the CustomResourceDefinitions in a YAML stream define. It skips documents of other
// kinds. All served versions of a resource have the schema of the storage version.
func ParseCRDs(yaml []byte) (all []*Resource, err error) {
	for documents := utilyaml.NewYAMLToJSONDecoder(bytes.NewReader(yaml)); ; {
		var m manifest
		if err := documents.Decode(&m); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		if m.Kind != "CustomResourceDefinition" {
			continue
		}
		r, err := m.resource()
		if err != nil {
			return nil, fmt.Errorf("CRD %s: %w", m.Name, err)
		}
		all = append(all, r)
	}
}

func (m *manifest) resource() (*Resource, error) {
	i := slices.IndexFunc(m.Spec.Versions, func(v manifestVersion) bool { return v.Storage })
	switch {
	case m.Spec.Group == "" || m.Spec.Names.Plural == "" || m.Spec.Names.Kind == "":
		return nil, errors.New("spec.group, spec.names.plural and spec.names.kind are required")
	case m.Spec.Scope != "Namespaced" && m.Spec.Scope != "Cluster":
		return nil, errors.New("spec.scope must be Namespaced or Cluster")
	case i < 0 || m.Spec.Versions[i].Schema.OpenAPI == nil:
		return nil, errors.New("spec.versions needs a version with storage: true and a schema.openAPIV3Schema")
	}
	stored := m.Spec.Versions[i]
	r := &Resource{
		Group: m.Spec.Group, Version: stored.Name, Resource: m.Spec.Names.Plural, Kind: m.Spec.Names.Kind,
		global: m.Spec.Scope == "Cluster", status: stored.Subresources["status"] != nil, custom: newOf[map[string]any],
	}
	for _, v := range m.Spec.Versions {
		if v.Served && !v.Storage {
			r.also = append(r.also, v.Name)
		}
	}
	for _, selectable := range stored.SelectableFields {
		r.fields = append(r.fields, strings.TrimPrefix(selectable.JSONPath, "."))
	}
	types, err := customTypes(r.gvk(), stored.Schema.OpenAPI)
	r.crd = &crdSchema{shape: shapeOf(stored.Schema.OpenAPI, true), openAPI: stored.Schema.OpenAPI, types: types}
	return r.qualify(), err
}

func hasFlag(s *spec.Schema, extension string) bool {
	set, _ := s.Extensions.GetBool(extension)
	return set
}

// shapeOf converts an OpenAPI schema. The root of an object has apiVersion, kind and metadata even if its schema omits them.
func shapeOf(from *spec.Schema, root bool) *shape {
	s := &shape{required: from.Required, preserve: hasFlag(from, preserveUnknownFields), dropNull: !from.Nullable}
	if len(from.Type) > 0 {
		s.kind = from.Type[0]
	}
	_ = utiljson.Unmarshal(must(json.Marshal(from.Default)), &s.fallback) // converts whole numbers to int64
	switch more := from.AdditionalProperties; {
	case from.Items != nil && from.Items.Schema != nil:
		s.elements = shapeOf(from.Items.Schema, false)
	case more != nil && more.Schema != nil:
		s.elements = shapeOf(more.Schema, false)
	case more != nil && more.Allows:
		s.elements = &shape{}
	}
	s.fields = map[string]*shape{}
	for name, property := range from.Properties {
		s.fields[name] = shapeOf(&property, false)
	}
	if root || hasFlag(from, embeddedResource) {
		s.fields["apiVersion"], s.fields["kind"] = &shape{kind: "string"}, &shape{kind: "string"}
		s.fields["metadata"] = shapes{}.of(reflect.TypeFor[metav1.ObjectMeta]())
	}
	return s
}

// checkSchema defaults, prunes and validates an object of a CRD. It returns the paths of the pruned fields, and the
// errors in the part of the object that a write to the subresource stores.
func (r *Resource) checkSchema(u *unstructured.Unstructured, subresource string) (unknown []string, errs field.ErrorList) {
	discarded := func(err *field.Error) bool {
		inStatus := err.Field == "status" || strings.HasPrefix(err.Field, "status.")
		return r.status && inStatus != (subresource == "status")
	}
	r.crd.shape.fill(u.Object)
	unknown, errs = r.crd.shape.prune(u.Object, nil)
	if errs = slices.DeleteFunc(errs, discarded); len(errs) > 0 {
		return unknown, errs
	}
	for _, err := range validate.NewSchemaValidator(r.crd.openAPI, nil, "", strfmt.Default).Validate(u.Object).Errors {
		violation, ok := errors.AsType[*openapierrors.Validation](err)
		if !ok {
			violation = &openapierrors.Validation{Value: ""}
		}
		errs = append(errs, field.Invalid(field.NewPath(strings.TrimPrefix(violation.Name, ".")), violation.Value, err.Error()))
	}
	return unknown, slices.DeleteFunc(errs, discarded)
}

// schemaless returns the schema of a custom resource that accepts any fields.
func schemaless() *spec.Schema {
	s := new(spec.Schema).Typed("object", "")
	s.AddExtension(preserveUnknownFields, true)
	return s
}

// metadataSchema specifies how the fields of ObjectMeta merge, which a CRD does not declare.
const metadataSchema = `{"type": "object", "x-kubernetes-preserve-unknown-fields": true, "properties": {
	"labels": {"type": "object", "additionalProperties": {"type": "string"}},
	"annotations": {"type": "object", "additionalProperties": {"type": "string"}},
	"finalizers": {"type": "array", "x-kubernetes-list-type": "set", "items": {"type": "string"}},
	"ownerReferences": {"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["uid"], "items": {
		"type": "object", "x-kubernetes-map-type": "atomic", "x-kubernetes-preserve-unknown-fields": true, "properties": {"uid": {"type": "string"}}}}}}`

// customTypes returns the list and map types of a custom resource.
func customTypes(gvk schema.GroupVersionKind, from *spec.Schema) (managedfields.TypeConverter, error) {
	root := must(decodedAs[spec.Schema](must(json.Marshal(from))))
	addObjectFields(root, true)
	root.AddExtension("x-kubernetes-group-version-kind", []any{map[string]any{"group": gvk.Group, "version": gvk.Version, "kind": gvk.Kind}})
	return managedfields.NewTypeConverter(map[string]*spec.Schema{gvk.Kind: root}, false)
}

// addObjectFields declares apiVersion, kind and metadata in the root of a schema and in its embedded resources.
func addObjectFields(s *spec.Schema, root bool) {
	for name, property := range s.Properties {
		addObjectFields(&property, false)
		s.Properties[name] = property
	}
	if s.Items != nil && s.Items.Schema != nil {
		addObjectFields(s.Items.Schema, false)
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Schema != nil {
		addObjectFields(s.AdditionalProperties.Schema, false)
	}
	if root || hasFlag(s, embeddedResource) {
		s.SetProperty("apiVersion", *spec.StringProperty()).SetProperty("kind", *spec.StringProperty())
		s.SetProperty("metadata", *must(decodedAs[spec.Schema]([]byte(metadataSchema))))
	}
}
