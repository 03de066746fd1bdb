package fields

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// maxFindings is the default of Options.Limit.
const maxFindings = 50

// Options describe the request that contains an object.
type Options struct {
	// V1Beta1 means that the object is a v1beta1 Task, Pipeline, TaskRun or PipelineRun.
	V1Beta1 bool
	// Strict rejects every unknown field, as fieldValidation=Strict does.
	Strict bool
	// Existing is Report.Unknown of the object before an update. These fields stay in the
	// object and cause only a warning.
	Existing map[string]bool
	// ExistingRemoved is Report.Removed of the object before an update. These fields are accepted.
	ExistingRemoved map[string]bool
	// Limit is the maximum length of each list in the Report; 0 means 50.
	Limit int
}

// A Report lists what Check found.
type Report struct {
	// Changed means that Check modified the object.
	Changed bool
	// Unknown has the path of each unknown field, whatever happened to it.
	Unknown map[string]bool
	// Removed has the path of each v1beta1 field that a new object must not have.
	Removed map[string]bool
	// Rejected has the unknown and removed fields that make the object invalid.
	Rejected field.ErrorList
	// Warnings have the form "FIELD: TEXT".
	Warnings []string
	// Malformed has bad durations, bad quantities and unquoted strings, for which the
	// schemas give poor messages.
	Malformed field.ErrorList
	// Mistyped and Missing have the type errors and required fields that the schemas
	// report too. They are for callers without an API server.
	Mistyped, Missing field.ErrorList
}

// Check compares an object, as k8s.io/apimachinery/pkg/util/json decodes it, with its v1
// Go type. It also normalizes the object in place: it corrects the case of names, removes
// unknown and null fields, and rewrites input that Tekton accepts but the schemas do not.
func Check(object map[string]any, t reflect.Type, o Options) Report {
	c := checker{Options: o}
	c.object(object, t, nil, pruned)
	return c.Report
}

type checker struct {
	Options
	Report

	stored bool // the object has been accepted, and no client would see a warning
}

// value returns the normalized value.
func (c *checker) value(value any, t reflect.Type, at *field.Path, z zone) any {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[metav1.Duration]():
		if !decodes(value, new(metav1.Duration)) {
			c.malformed(at, value, `not a duration: use the units h, m or s, for example "24h", "1h30m" or "90s", or "0s" for no timeout`)
		}
	case t == reflect.TypeFor[resource.Quantity]():
		return c.quantity(value, at)
	case c.opaque(t):
	case t.Kind() == reflect.Struct:
		if members, ok := value.(map[string]any); c.expect(ok, at, "a mapping of fields: check the indentation") {
			c.object(members, t, at, z)
		}
	case t.Kind() == reflect.Map:
		c.entries(value, t, at, z)
	case t.Kind() == reflect.Slice:
		c.list(value, t, at, z)
	default:
		c.scalar(value, t, at)
	}
	return value
}

// workspaceUsage decodes itself only to ignore case in stored objects.
const workspaceUsage = "WorkspaceUsage"

// opaque reports whether a type has its own JSON format. A stored WorkspaceUsage counts as
// one, because earlier releases admitted any field in it.
func (c *checker) opaque(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) && (c.stored || t.Name() != workspaceUsage)
}

func (c *checker) object(members map[string]any, t reflect.Type, at *field.Path, z zone) {
	s := shapeOf(t, c.V1Beta1)
	var miscased bool
	names := slices.Sorted(maps.Keys(members))
	for _, name := range names {
		canonical := s.find(name, z == embedded)
		switch m := s.members[canonical]; {
		case canonical == "":
			c.unknown(members, name, t, at.Child(name), z)
		case members[name] == nil:
			delete(members, name)
			c.Changed = true
		case m.removed != "":
			c.removed(members[name], m, at.Child(name))
			miscased = miscased || name != canonical
		default:
			members[name] = c.value(members[name], m.goType, at.Child(name), max(z, m.zone))
			miscased = miscased || name != canonical
		}
	}
	if miscased {
		c.correctCase(members, s, at)
	}
	if t.Name() == "Param" && members["value"] == nil { // written as "value:"
		members["value"], c.Changed = "", true
	}
	for _, name := range s.names {
		if s.members[name].required && members[name] == nil {
			c.add(&c.Missing, field.Required(at.Child(name), "add this field"))
		}
	}
}

func (c *checker) entries(value any, t reflect.Type, at *field.Path, z zone) {
	entries, ok := value.(map[string]any)
	c.expect(ok, at, "a mapping of keys to values")
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		path := at.Key(key)
		if t == reflect.TypeFor[corev1.ResourceList]() {
			path = at.Child(key) // as the API server names it
		}
		if entries[key] != nil {
			entries[key] = c.value(entries[key], t.Elem(), path, z)
		}
	}
}

func (c *checker) list(value any, t reflect.Type, at *field.Path, z zone) {
	items, ok := value.([]any)
	c.expect(ok, at, `a list: start each item with "- "`)
	for i, item := range items {
		if item == nil && t.Elem().Kind() == reflect.String {
			item, c.Changed = "", true
		}
		items[i] = c.value(item, t.Elem(), at.Index(i), z)
	}
}

func (c *checker) scalar(value any, t reflect.Type, at *field.Path) {
	switch t.Kind() {
	case reflect.String:
		_, ok := value.(string)
		c.expect(ok, at, "a string: put the value in quotes")
		switch value.(type) {
		case bool, int64, float64: // not converted: YAML has already turned 1.10 into 1.1 and no into false
			c.malformed(at, value, "must be a string: put the value in quotes")
		}
	case reflect.Bool:
		_, ok := value.(bool)
		c.expect(ok, at, "true or false, without quotes")
	case reflect.Int, reflect.Int32, reflect.Int64:
		_, ok := value.(int64)
		c.expect(ok, at, "an integer, without quotes")
	}
}

// quantity turns a fraction into a string, because the schemas take integers and strings only.
func (c *checker) quantity(value any, at *field.Path) any {
	var q resource.Quantity
	if !decodes(value, &q) {
		c.malformed(at, value, `not a quantity: use a number with an optional suffix, for example "1Gi" or "512Mi" for memory and storage, "500m" or "2" for CPU`)
	} else if _, fraction := value.(float64); fraction {
		c.Changed = true
		return q.String()
	}
	return value
}

func decodes(value any, into json.Unmarshaler) bool {
	raw, err := json.Marshal(value)
	return err == nil && into.UnmarshalJSON(raw) == nil
}

func (c *checker) expect(ok bool, at *field.Path, want string) bool {
	if !ok {
		c.add(&c.Mistyped, field.TypeInvalid(at, field.OmitValueType{}, "must be "+want))
	}
	return ok
}

func (c *checker) malformed(at *field.Path, value any, detail string) {
	if raw, err := json.Marshal(value); err != nil || len(raw) > 80 {
		value = field.OmitValueType{}
	}
	c.add(&c.Malformed, field.Invalid(at, value, detail))
}

func (c *checker) warn(at *field.Path, text string) {
	if len(c.Warnings) < cmp.Or(c.Limit, maxFindings) {
		c.Warnings = append(c.Warnings, at.String()+": "+text)
	}
}

func (c *checker) add(list *field.ErrorList, err *field.Error) {
	if len(*list) < cmp.Or(c.Limit, maxFindings) {
		*list = append(*list, err)
	}
}
