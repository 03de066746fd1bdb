package informer

import (
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"unicode/utf8"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
)

// An applyBody holds the fields that a Go value sets.
type applyBody struct {
	fields map[string]any
	// singleValues has the paths of the fields that are neither lists nor objects. zeros has those that are only
	// encoded because their tag lacks omitempty. The paths have no item keys.
	singleValues, zeros sets.Set[string]
	// isBuiltIn means that the server decodes the fields into the same Go type, so a zero value is the same as none.
	isBuiltIn bool
}

// applyBodyOf returns the body for desired. whole names a struct that the caller means even if all its fields are zero, or is empty.
func applyBodyOf(desired any, whole string) (b applyBody, err error) {
	b.singleValues, b.zeros = sets.New[string](), sets.New[string]()
	_, b.isBuiltIn = builtInKind(desired)
	if b.fields, err = fieldsOf(desired); err != nil {
		return b, err
	}
	b.visit("", b.fields, reflect.ValueOf(desired))
	if part := goField(reflect.ValueOf(desired), whole); part.Kind() == reflect.Struct && part.IsZero() {
		b.fields[whole], err = fieldsOf(part.Interface())
		b.visit("."+whole, b.fields[whole], part)
	}
	return b, err
}

// visit records the single values in encoded, which is the JSON of value. It removes the fields that are not set.
func (b applyBody) visit(path string, encoded any, value reflect.Value) {
	for name, field := range asObject(encoded) {
		fieldPath, fieldValue := path+"."+name, goField(value, name)
		switch isZero := isZeroField(value, fieldValue); {
		case isZero && (b.isBuiltIn || field == nil || fieldValue.Kind() == reflect.Struct):
			delete(asObject(encoded), name)
		case isComposite(field):
			b.visit(fieldPath, field, fieldValue)
		case isZero:
			b.zeros.Insert(fieldPath)
		default:
			b.singleValues.Insert(fieldPath)
		}
	}
	items, _ := encoded.([]any)
	for n, item := range items {
		var itemValue reflect.Value
		if slice := indirect(value); slice.Kind() == reflect.Slice && slice.Len() == len(items) {
			itemValue = slice.Index(n)
		}
		b.visit(path, item, itemValue)
	}
}

// checkTakeover returns an error unless it is certain that the caller means to overwrite the fields at paths.
func (b applyBody) checkTakeover(paths []string) error {
	for _, path := range paths {
		switch {
		case b.zeros.Has(path):
			return fmt.Errorf("%s has its zero value; make it a pointer to set that value, add omitempty to leave it alone, or use Patch", path)
		case !b.singleValues.Has(path):
			return fmt.Errorf("the server treats %s as one value, so applying it would erase the other manager's entries; "+
				"use Patch with a struct that has all of its fields, or declare a list's keys in your CRD with x-kubernetes-list-type: map", path)
		}
	}
	return nil
}

// itemKeys matches the keys of a list item in the server's paths, as in .spec.ports[port=80,protocol="TCP"].name.
var itemKeys = regexp.MustCompile(`\[(?:[^\]"]|"(?:[^"\\]|\\.)*")*\]`)

// conflictingFields returns the paths, without item keys, of the fields that err says another manager has set.
func conflictingFields(err error) (paths []string) {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || status.ErrStatus.Details == nil {
		return nil
	}
	for _, cause := range status.ErrStatus.Details.Causes {
		if cause.Type == metav1.CauseTypeFieldManagerConflict {
			paths = append(paths, itemKeys.ReplaceAllString(cause.Field, ""))
		}
	}
	return paths
}

// escapeForYAML returns JSON that means the same as YAML, which is how the server parses an apply. JSON allows some
// characters in a string that YAML rejects, or takes for a line break.
func escapeForYAML(body []byte) []byte {
	escaped := make([]byte, 0, len(body))
	for _, r := range string(body) {
		if r >= 0x7f && r <= 0x9f || r == 0xfeff || r == 0xfffe || r == 0xffff {
			escaped = fmt.Appendf(escaped, `\u%04x`, r)
		} else {
			escaped = utf8.AppendRune(escaped, r)
		}
	}
	return escaped
}
