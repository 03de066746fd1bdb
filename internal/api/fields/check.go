package fields

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
)

// defaultReportLimit is the default of Options.Limit.
const defaultReportLimit = 50

// Options describe the request that contains an object.
type Options struct {
	// V1Beta1 means that the object is a v1beta1 Task, Pipeline, TaskRun or PipelineRun.
	V1Beta1 bool
	// Strict rejects every unknown field, as fieldValidation=Strict does.
	Strict bool
	// New means that the request creates the object. A run's param must then have a value.
	New bool
	// Remote means that the object came from a resolver, so the API server has not pruned it. Check then also drops or rejects
	// unknown fields outside spec. It also treats the field names in embedded specs as case-sensitive.
	Remote bool
	// Existing holds the unknown fields that the object had before this update (Report.Unknown of
	// the old object). These fields are kept, with a warning.
	Existing map[string]bool
	// ExistingRemoved is Report.Removed of the old object in an update. These fields are accepted.
	ExistingRemoved map[string]bool
	// Limit is the maximum length of each list in the Report; 0 means 50.
	Limit int
}

// A Report groups what Check found by what a caller must do about it. Options.Limit caps each list.
type Report struct {
	// Changed means that Check modified the object.
	Changed bool
	// Unknown holds the path of each unknown field, whether kept, dropped or rejected.
	Unknown map[string]bool
	// Removed holds the path of each removed v1beta1 field that is unsafe to ignore.
	Removed map[string]bool
	// Rejected has the unknown and removed fields that make the object invalid.
	Rejected finding.List
	// Warnings lists the fields that are dropped, overridden, or kept although they are unknown.
	Warnings finding.List
	// Nonportable lists the fields that Millrace accepts but Tekton rejects or drops.
	Nonportable finding.List
	// Malformed lists invalid durations and quantities, and numbers or booleans in string fields. Schema validation
	// also rejects these, but with unclear messages.
	Malformed finding.List
	// Mistyped and Missing list wrong types and missing required fields. The API server reports
	// these itself, so only offline callers need them.
	Mistyped, Missing finding.List
}

// Check compares an object, as k8s.io/apimachinery/pkg/util/json decodes it, with its v1
// Go type. It also normalizes the object in place: it corrects the case of names, removes
// unknown and null fields, and rewrites input that Tekton accepts but the schemas do not.
func Check(object map[string]any, t reflect.Type, o Options) Report {
	c := fieldChecker{Options: o}
	policy := unknownPruned
	if o.Remote {
		policy = unknownDropped
	}
	c.checkStruct(object, t, nil, policy)
	return c.Report
}

type fieldChecker struct {
	Options
	Report

	isStoredObject bool // the object is already stored, so no client would see a warning
}

// checkValue checks a JSON value against the Go type t and returns the normalized value.
func (c *fieldChecker) checkValue(value any, t reflect.Type, fldPath *field.Path, policy unknownFieldPolicy) any {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == reflect.TypeFor[metav1.Duration]():
		if !canDecode(value, new(metav1.Duration)) {
			c.addMalformed(fldPath, value, `not a duration: use the units h, m or s, for example "24h", "1h30m" or "90s", or "0s" for no timeout`)
		}
	case t == reflect.TypeFor[resource.Quantity]():
		return c.checkQuantity(value, fldPath)
	case c.hasCustomJSON(t):
	case t.Kind() == reflect.Struct:
		if members, ok := value.(map[string]any); c.expectType(ok, fldPath, "a mapping of fields: check the indentation") {
			c.checkStruct(members, t, fldPath, policy)
		}
	case t.Kind() == reflect.Map:
		c.checkMap(value, t, fldPath, policy)
	case t.Kind() == reflect.Slice:
		c.checkList(value, t, fldPath, policy)
	default:
		c.checkScalar(value, t, fldPath)
	}
	return value
}

// workspaceUsageType names a type whose UnmarshalJSON only makes field names case-insensitive, so
// its fields can still be checked.
const workspaceUsageType = "WorkspaceUsage"

// hasCustomJSON reports whether t implements json.Unmarshaler, in which case its fields are not
// checked. WorkspaceUsage is checked anyway, except in stored objects, because earlier releases
// admitted any field in it.
func (c *fieldChecker) hasCustomJSON(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) && (c.isStoredObject || t.Name() != workspaceUsageType)
}

func (c *fieldChecker) checkStruct(members map[string]any, t reflect.Type, fldPath *field.Path, policy unknownFieldPolicy) {
	s := structInfoFor(t, c.V1Beta1)
	ignoreCase := policy == unknownEmbedded && !c.Remote || t.Name() == workspaceUsageType
	c.requireParamValues(members, t, fldPath)
	var miscased bool
	names := slices.Sorted(maps.Keys(members))
	for _, name := range names {
		canonical := s.canonicalName(name, ignoreCase)
		switch m := s.jsonFields[canonical]; {
		case canonical == "":
			c.handleUnknownField(members, name, t, fldPath.Child(name), policy)
		case members[name] == nil:
			delete(members, name)
			c.Changed = true
		default:
			if m.isTaskResources {
				c.rejectResourceOrdering(members[name], fldPath.Child(name))
			}
			if m.portableForm != "" && !isEmpty(members[name]) {
				c.addNonportable(fldPath.Child(name), m.portableForm)
			}
			if name != canonical && policy != unknownEmbedded {
				c.addNonportable(fldPath.Child(name), fmt.Sprintf("Tekton does not accept this spelling: write %q", canonical))
			}
			members[name] = c.checkValue(members[name], m.goType, fldPath.Child(name), max(policy, m.unknownPolicy))
			miscased = miscased || name != canonical
		}
	}
	if miscased {
		c.correctCase(members, s, fldPath)
	}
	if t.Name() == "Param" && members["value"] == nil { // an empty "value:" in YAML is null; treat it as ""
		members["value"], c.Changed = "", true
	}
	for _, name := range s.sortedNames {
		if s.jsonFields[name].required && members[name] == nil {
			c.addError(&c.Missing, field.Required(fldPath.Child(name), "add this field"))
		}
	}
}

// requireParamValues rejects what Tekton's schema rejects in a run's params. Elsewhere, a missing value is "".
func (c *fieldChecker) requireParamValues(members map[string]any, t reflect.Type, fldPath *field.Path) {
	if !c.New || t.Name() != "TaskRunSpec" && t.Name() != "PipelineRunSpec" {
		return
	}
	items, _ := members["params"].([]any)
	for i, item := range items {
		if param, ok := item.(map[string]any); ok && param["value"] == nil {
			c.reject(finding.ParamWithoutValue, field.Required(fldPath.Child("params").Index(i).Child("value"),
				`the param has no value: add one, write value: "" for an empty string, or remove the param to use its default`))
		}
	}
}

func (c *fieldChecker) checkMap(value any, t reflect.Type, fldPath *field.Path, policy unknownFieldPolicy) {
	entries, ok := value.(map[string]any)
	c.expectType(ok, fldPath, "a mapping of keys to values")
	for _, key := range slices.Sorted(maps.Keys(entries)) {
		path := fldPath.Key(key)
		if t == reflect.TypeFor[corev1.ResourceList]() {
			path = fldPath.Child(key) // matches the API server's path format
		}
		if entries[key] != nil {
			entries[key] = c.checkValue(entries[key], t.Elem(), path, policy)
		}
	}
}

func (c *fieldChecker) checkList(value any, t reflect.Type, fldPath *field.Path, policy unknownFieldPolicy) {
	items, ok := value.([]any)
	c.expectType(ok, fldPath, `a list: start each item with "- "`)
	for i, item := range items {
		if item == nil && t.Elem().Kind() == reflect.String {
			item, c.Changed = "", true
		}
		items[i] = c.checkValue(item, t.Elem(), fldPath.Index(i), policy)
	}
}

func (c *fieldChecker) checkScalar(value any, t reflect.Type, fldPath *field.Path) {
	switch t.Kind() {
	case reflect.String:
		_, ok := value.(string)
		c.expectType(ok, fldPath, "a string: put the value in quotes")
		switch value.(type) {
		case bool, int64, float64: // rejected, not converted to a string: YAML has already turned 1.10 into 1.1 and "no" into false
			c.addMalformed(fldPath, value, "must be a string: put the value in quotes")
		}
	case reflect.Bool:
		_, ok := value.(bool)
		c.expectType(ok, fldPath, "true or false, without quotes")
	case reflect.Int, reflect.Int32, reflect.Int64:
		_, ok := value.(int64)
		c.expectType(ok, fldPath, "an integer, without quotes")
	}
}

// checkQuantity checks a resource quantity. It turns a fraction such as 0.5 into a string, because
// the schemas allow no floats.
func (c *fieldChecker) checkQuantity(value any, fldPath *field.Path) any {
	var q resource.Quantity
	if !canDecode(value, &q) {
		c.addMalformed(fldPath, value,
			`not a quantity: use a number with an optional suffix, for example "1Gi" or "512Mi" for memory and storage, "500m" or "2" for CPU`)
	} else if _, fraction := value.(float64); fraction {
		c.Changed = true
		return q.String()
	}
	return value
}

func canDecode(value any, into json.Unmarshaler) bool {
	raw, err := json.Marshal(value)
	return err == nil && into.UnmarshalJSON(raw) == nil
}

func (c *fieldChecker) expectType(ok bool, fldPath *field.Path, want string) bool {
	if !ok {
		c.addError(&c.Mistyped, field.TypeInvalid(fldPath, field.OmitValueType{}, "must be "+want))
	}
	return ok
}

func (c *fieldChecker) addMalformed(fldPath *field.Path, value any, detail string) {
	if raw, err := json.Marshal(value); err != nil || len(raw) > 80 {
		value = field.OmitValueType{}
	}
	c.addError(&c.Malformed, field.Invalid(fldPath, value, detail))
}

func (c *fieldChecker) warn(reason finding.Reason, fldPath *field.Path, detail string) {
	c.add(&c.Warnings, finding.Finding{Reason: reason, Field: fldPath.String(), Detail: detail})
}

func (c *fieldChecker) addNonportable(fldPath *field.Path, detail string) {
	c.add(&c.Nonportable, finding.Finding{Reason: finding.Nonportable, Field: fldPath.String(), Detail: detail})
}

func (c *fieldChecker) reject(reason finding.Reason, err *field.Error) {
	c.add(&c.Rejected, finding.Rejection(finding.Facts{Reason: reason}, err))
}

func (c *fieldChecker) addError(list *finding.List, err *field.Error) {
	c.add(list, finding.Rejection(finding.Facts{}, err))
}

func (c *fieldChecker) add(list *finding.List, f finding.Finding) {
	if len(*list) < cmp.Or(c.Limit, defaultReportLimit) {
		*list = append(*list, f)
	}
}
