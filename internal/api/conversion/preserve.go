package conversion

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
)

// These annotations preserve, as JSON, the fields that the other API version lacks. AnnotationKept
// holds v1beta1 fields on a v1 object. AnnotationKeptV1 holds v1 fields on a v1beta1 object.
const (
	AnnotationKept   = "tekton.dev/v1beta1Kept"
	AnnotationKeptV1 = "tekton.dev/v1Kept"
)

// inputPreservedAnnotation names the annotation that holds the input object's preserved fields.
func (conv converter) inputPreservedAnnotation() string {
	return converter{toV1: !conv.toV1}.outputPreservedAnnotation()
}
func (conv converter) outputPreservedAnnotation() string {
	if conv.toV1 {
		return AnnotationKept
	}
	return AnnotationKeptV1
}

type preservedFields struct {
	Kind   string      `json:"kind"`
	Fields []fieldDiff `json:"fields"`
}

// A fieldDiff records the fields of one nested object that change when the object is converted to
// the other version and back (a round trip).
type fieldDiff struct {
	// Path holds field names and list element selectors; see elementSelector.
	Path []any `json:"at"`
	// RoundTripped holds the values after the round trip.
	RoundTripped map[string]any `json:"was,omitempty"`
	// Original holds the values to restore.
	Original map[string]any `json:"is,omitempty"`
}

func diffMaps(got, want map[string]any, path []any, diffs *[]fieldDiff) {
	diff := fieldDiff{Path: slices.Clone(path), RoundTripped: map[string]any{}, Original: map[string]any{}}
	for _, name := range unionKeys(got, want) {
		gotValue, inGot := got[name]
		wantValue, inWant := want[name]
		switch {
		case inGot && inWant && equalJSON(gotValue, wantValue):
		case inGot && inWant && differOnlyInNestedObjects(gotValue, wantValue):
			diffValues(gotValue, wantValue, append(path, name), diffs)
		default:
			if inGot {
				diff.RoundTripped[name] = gotValue
			}
			if inWant {
				diff.Original[name] = wantValue
			}
		}
	}
	if len(diff.RoundTripped)+len(diff.Original) > 0 {
		*diffs = append(*diffs, diff)
	}
}

// differOnlyInNestedObjects reports whether a and b differ only inside nested objects.
func differOnlyInNestedObjects(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		_, ok := b.(map[string]any)
		return ok
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, func(x, y any) bool { return equalJSON(x, y) || differOnlyInNestedObjects(x, y) })
	default:
		return false
	}
}

func diffValues(got, want any, path []any, diffs *[]fieldDiff) {
	switch got := got.(type) {
	case map[string]any:
		want, _ := want.(map[string]any) // differOnlyInNestedObjects has checked that want has the same type as got
		diffMaps(got, want, path, diffs)
	case []any:
		want, _ := want.([]any)
		gotIndex, wantIndex := indexByName(got), indexByName(want)
		for i := range got {
			if !equalJSON(got[i], want[i]) {
				selector := elementSelector(elementName(got[i]), i, len(got), gotIndex, wantIndex)
				diffValues(got[i], want[i], append(path, selector), diffs)
			}
		}
	}
}

// elementSelector returns the path segment that identifies a list element. It uses the element's
// name if that is unique and at the same index in both lists, and otherwise the index and length.
func elementSelector(name string, i, length int, gotIndex, wantIndex map[string]int) any {
	before, ok := gotIndex[name]
	after, inWant := wantIndex[name]
	keepsIndex := before == i && after == i
	if ok && inWant && keepsIndex {
		return map[string]any{"name": name}
	}
	return map[string]any{"index": int64(i), "of": int64(length)}
}

func elementName(value any) string {
	m, _ := value.(map[string]any)
	for _, field := range []string{"name", "pipelineTaskName"} {
		if name, _ := m[field].(string); name != "" {
			return name
		}
	}
	return ""
}

// indexByName maps each unique element name to its index.
func indexByName(list []any) map[string]int {
	indexes, shared := map[string]int{}, map[string]bool{}
	for i, value := range list {
		name := elementName(value)
		if _, duplicate := indexes[name]; duplicate {
			shared[name] = true
		}
		indexes[name] = i
	}
	delete(indexes, "")
	maps.DeleteFunc(indexes, func(name string, _ int) bool { return shared[name] })
	return indexes
}

func unionKeys(a, b map[string]any) []string {
	all := map[string]any{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return slices.Sorted(maps.Keys(all))
}

// restorePreserved writes preserved fields back, except where the user has since edited them.
func restorePreserved(object map[string]any, diffs []fieldDiff) {
	resolver := pathResolver{}
	for _, c := range diffs {
		if target, ok := resolver.resolve(object, c.Path).(map[string]any); ok && c.isSafeToRestore() && c.isUneditedIn(target) {
			for name := range c.RoundTripped {
				delete(target, name)
			}
			maps.Copy(target, c.Original)
		}
	}
}

// isSafeToRestore reports whether the diff touches only spec, status or annotations. Users can
// forge a diff, and one that changed an object's name would make the API server fail the whole
// list.
func (c fieldDiff) isSafeToRestore() bool {
	if len(c.Path) == 0 {
		return hasOnlyKeys(c.RoundTripped, "spec", "status") && hasOnlyKeys(c.Original, "spec", "status") &&
			isObjectOrNil(c.Original["spec"]) && isObjectOrNil(c.Original["status"])
	}
	switch {
	case c.Path[0] == "spec" || c.Path[0] == "status":
		return true
	case c.Path[0] != "metadata":
		return false
	case len(c.Path) == 1:
		annotations, _ := c.Original["annotations"].(map[string]any)
		return hasOnlyKeys(c.RoundTripped, "annotations") && hasOnlyKeys(c.Original, "annotations") &&
			isStringMapOrNil(c.Original["annotations"]) && hasNoReservedAnnotations(annotations)
	default:
		isAnnotations := len(c.Path) == 2 && c.Path[1] == "annotations"
		return isAnnotations && isStringMapOrNil(c.Original) && hasNoReservedAnnotations(c.Original)
	}
}

// hasNoReservedAnnotations reports whether there is no Tekton Chains annotation. Admission removes
// those, so a forged diff must not restore them.
func hasNoReservedAnnotations(annotations map[string]any) bool {
	return !slices.ContainsFunc(slices.Collect(maps.Keys(annotations)), crds.IsReservedAnnotation)
}

func hasOnlyKeys(m map[string]any, fields ...string) bool {
	for name := range m {
		if !slices.Contains(fields, name) {
			return false
		}
	}
	return true
}

// isUneditedIn reports whether target's fields still match RoundTripped, meaning they were not edited.
func (c fieldDiff) isUneditedIn(target map[string]any) bool {
	for _, name := range unionKeys(c.RoundTripped, c.Original) {
		current, present := target[name]
		expected, wasPresent := c.RoundTripped[name]
		if present != wasPresent || present && !equalJSON(current, expected) {
			return false
		}
	}
	return true
}

// A pathResolver finds the value at a fieldDiff's path. It caches an index by name for each list,
// because every element of a list may have a diff.
type pathResolver map[*any]map[string]int

// resolve returns the value at the path, or nil.
func (f pathResolver) resolve(value any, path []any) any {
	for _, step := range path {
		switch node := value.(type) {
		case map[string]any:
			name, _ := step.(string)
			value = node[name]
		case []any:
			i, ok := f.elementIndex(node, step)
			if !ok {
				return nil
			}
			value = node[i]
		default:
			return nil
		}
	}
	return value
}

func (f pathResolver) elementIndex(list []any, step any) (i int, ok bool) {
	selector, _ := step.(map[string]any)
	name, named := selector["name"].(string)
	if !named {
		i, ok := selector["index"].(int64)
		isInRange := i >= 0 && i < int64(len(list))
		return int(i), ok && equalJSON(selector["of"], int64(len(list))) && isInRange
	}
	if len(list) == 0 {
		return 0, false
	}
	known, ok := f[&list[0]]
	if !ok {
		known = indexByName(list)
		f[&list[0]] = known
	}
	i, ok = known[name]
	return i, ok
}

// preserveLostFields records in an annotation the fields that converting back would lose.
func (conv converter) preserveLostFields(converted, original map[string]any) error {
	diffs := conv.roundTripDiffs(converted, original)
	if len(diffs) == 0 {
		return nil
	}
	if _, taken := getAnnotation(converted, conv.outputPreservedAnnotation()); taken {
		deleteAnnotation(converted, conv.outputPreservedAnnotation()) // the annotation is about to be overwritten, so diff again to preserve its old value
		diffs = conv.roundTripDiffs(converted, original)
	}
	kind, _ := original["kind"].(string)
	text, err := json.Marshal(preservedFields{kind, diffs})
	if err != nil {
		return fieldErrorf("metadata.annotations["+conv.outputPreservedAnnotation()+"]", "%v", err)
	}
	setAnnotation(converted, conv.outputPreservedAnnotation(), string(text))
	return nil
}

// roundTripDiffs converts the object back and returns how it differs from the original. It ignores
// the annotation that the reverse conversion adds.
func (conv converter) roundTripDiffs(converted, original map[string]any) []fieldDiff {
	back := converter{toV1: !conv.toV1}.applyRules(cloneMap(converted))
	deleteAnnotation(back, conv.inputPreservedAnnotation())
	if text, ok := getAnnotation(original, conv.inputPreservedAnnotation()); ok {
		setAnnotation(back, conv.inputPreservedAnnotation(), text)
	}
	var diffs []fieldDiff
	diffMaps(back, original, nil, &diffs)
	return diffs
}

// takePreservedFields removes the annotation and returns its diffs. It leaves the annotation in
// place if it is unreadable or was inherited from another kind.
func takePreservedFields(object map[string]any, annotation string) []fieldDiff {
	text, ok := getAnnotation(object, annotation)
	if !ok {
		return nil
	}
	var k preservedFields
	if json.Unmarshal([]byte(text), &k) != nil || k.Kind != object["kind"] {
		return nil
	}
	deleteAnnotation(object, annotation)
	return k.Fields
}
