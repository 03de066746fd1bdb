package runclient

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	"k8s.io/apimachinery/pkg/api/equality"
)

// StatusPatch returns a JSON merge patch (RFC 7386) with a resourceVersion precondition. It skips
// unchanged fields and does not diff lists, so that a large PipelineRun is cheap to patch.
func StatusPatch[T any](before, after T, resourceVersion string) ([]byte, error) {
	oldStatus, newStatus := reflect.ValueOf(before), reflect.ValueOf(after)
	metadata, err := json.Marshal(map[string]string{"resourceVersion": resourceVersion})
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	out.Grow(512) // enough for a patch that changes only the condition
	out.WriteString(`{"metadata":` + string(metadata) + `,"status":{`)
	first := true
	for i := range oldStatus.NumField() {
		change, err := fieldPatch(oldStatus.Field(i), newStatus.Field(i))
		if change == nil && err == nil {
			continue
		}
		name := jsonName(oldStatus.Type().Field(i))
		if err != nil {
			return nil, fmt.Errorf("compute the patch for status.%s: %w", name, err)
		}
		if !first {
			out.WriteByte(',')
		}
		first = false
		out.WriteString(strconv.Quote(name) + ":")
		out.Write(change)
	}
	out.WriteString("}}")
	return out.Bytes(), nil
}

func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// fieldPatch returns the merge patch for one status field, or nil if the field is unchanged. It
// assumes that the field's JSON tag has omitempty.
func fieldPatch(oldField, newField reflect.Value) ([]byte, error) {
	switch {
	case equalFields(oldField, newField):
		return nil, nil
	case isZeroOrEmpty(newField):
		return []byte("null"), nil
	}
	after, err := json.Marshal(newField.Interface())
	if err != nil || newField.Kind() == reflect.Slice || isZeroOrEmpty(oldField) {
		return after, err
	}
	before, err := json.Marshal(oldField.Interface())
	if err != nil {
		return nil, err
	}
	return diffJSON(before, after)
}

func isReference(kind reflect.Kind) bool {
	return kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map
}

// equalFields reports whether two field values are deeply equal. Empty and nil count as equal.
func equalFields(a, b reflect.Value) bool {
	switch kind := a.Kind(); {
	case isZeroOrEmpty(a) && isZeroOrEmpty(b):
		return true
	case kind == reflect.String, kind == reflect.Int64:
		return a.Equal(b)
	case kind == reflect.Slice && a.Len() != b.Len():
		return false
	case isReference(kind) && a.Pointer() == b.Pointer():
		return true
	case kind == reflect.Slice && stringFieldsDiffer(a.Index(0), b.Index(0)):
		return false
	default:
		return equality.Semantic.DeepEqual(a.Interface(), b.Interface())
	}
}

// stringFieldsDiffer reports whether the structs a and b differ in a top-level string field. It is a fast check for
// the most common status change, a new reason or message in a condition.
func stringFieldsDiffer(a, b reflect.Value) bool {
	for i := 0; a.Kind() == reflect.Struct && i < a.NumField(); i++ {
		if f := a.Field(i); f.Kind() == reflect.String && f.String() != b.Field(i).String() {
			return !equality.Semantic.Equalities[a.Type()].IsValid() // a type such as resource.Quantity can be equal although a string field differs
		}
	}
	return false
}

func isZeroOrEmpty(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.Slice, reflect.Map:
		return v.Len() == 0
	default:
		return v.IsZero()
	}
}

// diffJSON returns a merge patch between two JSON values, or nil if they are equal.
func diffJSON(before, after []byte) ([]byte, error) {
	switch {
	case bytes.Equal(before, after):
		return nil, nil
	case bytes.HasPrefix(before, []byte("{")) && bytes.HasPrefix(after, []byte("{")):
		return jsonpatch.CreateMergePatch(before, after)
	default:
		return after, nil
	}
}

// metadataPatch returns a merge patch that adds labels and annotations. The patch has a
// resourceVersion precondition.
func metadataPatch(labels, annotations map[string]string, resourceVersion string) ([]byte, error) {
	metadata := map[string]any{"resourceVersion": resourceVersion}
	if len(labels) > 0 {
		metadata["labels"] = labels
	}
	if len(annotations) > 0 {
		metadata["annotations"] = annotations
	}
	return json.Marshal(map[string]any{"metadata": metadata})
}
