package cli

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"millrace/crds"
	"millrace/internal/cli/describe"
	"millrace/internal/cli/preflight"
	"millrace/internal/cli/runlist"
	"millrace/test/util/require"
)

// The schema and the Go types must have the same fields, with the same types. A field is required unless encoding/json may omit it.
func TestOutputPageHasEveryJSONField(t *testing.T) {
	var root spec.Schema
	require.NoError(t, json.Unmarshal([]byte(require.ReadFile(t, "../../docs/reference/output.schema.json")), &root))
	c := schemaCheck{t: t, definitions: root.Definitions, seen: map[schemaUse]bool{}}
	outputs := []reflect.Type{reflect.TypeFor[describe.Summary](), reflect.TypeFor[[]runlist.Run](), reflect.TypeFor[preflight.Report]()}
	require.Equal(t, len(root.AnyOf), len(outputs))
	for i, typ := range outputs {
		c.compare(typ.String(), root.AnyOf[i], typ)
	}
	unused := maps.Clone(root.Definitions)
	for use := range c.seen {
		delete(unused, use.definition)
	}
	for name := range unused {
		t.Errorf("no output uses the definition %q; remove it from the schema", name)
	}
}

// A schemaCheck compares a JSON Schema with the JSON form of Go types.
type schemaCheck struct {
	t           *testing.T
	definitions spec.Definitions
	seen        map[schemaUse]bool // stops the recursion, because a task contains tasks
}

type schemaUse struct {
	definition string
	typ        reflect.Type
}

// compare reports each difference between a schema and a Go type. The path locates them in the messages.
func (c schemaCheck) compare(path string, schema spec.Schema, typ reflect.Type) {
	if typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	if name := definitionName(schema); name != "" {
		if use := (schemaUse{name, typ}); !c.seen[use] {
			c.seen[use] = true
			c.compare(name, c.definitions[name], typ)
		}
		return
	}
	got, want := strings.TrimSpace(strings.Join(schema.Type, ",")+" "+schema.Format), jsonType(typ)
	switch {
	case got != want:
		c.t.Errorf("%s: the schema has the type %q, but Go has %q", path, got, want)
	case want == "array" && schema.Items != nil && schema.Items.Schema != nil:
		c.compare(path+"[]", *schema.Items.Schema, typ.Elem())
	case typ.Kind() == reflect.Map && schema.AdditionalProperties != nil && schema.AdditionalProperties.Schema != nil:
		c.compare(path+".*", *schema.AdditionalProperties.Schema, typ.Elem())
	case want == "array" || typ.Kind() == reflect.Map:
		c.t.Errorf("%s: the schema has no type for the elements", path)
	case want == "object":
		c.compareFields(path, schema, typ)
	}
}

func (c schemaCheck) compareFields(path string, schema spec.Schema, typ reflect.Type) {
	properties, required := map[string]spec.Schema{}, schema.Required
	maps.Copy(properties, schema.Properties)
	for _, part := range schema.AllOf {
		embedded := c.definitions[definitionName(part)]
		maps.Copy(properties, embedded.Properties)
		required = slices.Concat(required, embedded.Required)
	}
	var wantRequired []string
	for _, field := range reflect.VisibleFields(typ) {
		name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
		if !field.IsExported() || field.Anonymous && name == "" || name == "-" {
			continue
		}
		if !strings.Contains(options, "omit") {
			wantRequired = append(wantRequired, name)
		}
		property, ok := properties[name]
		if !ok {
			c.t.Errorf("%s: the schema lacks %q, the field %s of %s", path, name, field.Name, typ)
			continue
		}
		delete(properties, name)
		if property.Description == "" {
			c.t.Errorf("%s.%s has no description", path, name)
		}
		c.compare(path+"."+name, property, field.Type)
	}
	for name := range properties {
		c.t.Errorf("%s: the schema has %q, but %s does not", path, name, typ)
	}
	slices.Sort(wantRequired)
	if got := slices.Sorted(slices.Values(required)); !slices.Equal(got, wantRequired) {
		c.t.Errorf("%s: the schema requires %v, but Go always prints %v", path, got, wantRequired)
	}
}

// definitionName returns the name of the definition that a schema refers to, or "".
func definitionName(schema spec.Schema) string {
	return strings.TrimPrefix(schema.Ref.String(), "#/definitions/")
}

// jsonType returns the JSON Schema types of a Go type, separated by commas, and then its format if it has one.
func jsonType(typ reflect.Type) string {
	switch value := reflect.Zero(typ); {
	case typ == reflect.TypeFor[time.Time]():
		return "string date-time"
	case typ == reflect.TypeFor[resource.Quantity]():
		return "string"
	case typ == reflect.TypeFor[crds.ParamValue]():
		return "string,array,object"
	case reflect.PointerTo(typ).Implements(reflect.TypeFor[json.Marshaler]()):
		return "a custom encoding; add " + typ.String() + " to jsonType"
	case value.CanInt() || value.CanUint():
		return "integer"
	case value.CanFloat():
		return "number"
	case typ.Kind() == reflect.Bool:
		return "boolean"
	case typ.Kind() == reflect.Slice:
		return "array"
	case typ.Kind() == reflect.Struct || typ.Kind() == reflect.Map:
		return "object"
	default:
		return typ.Kind().String()
	}
}
