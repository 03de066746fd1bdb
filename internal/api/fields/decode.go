package fields

import (
	"bytes"
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"

	strictjson "sigs.k8s.io/json"
)

// maxStrictErrors is the number of unknown fields after which UnmarshalStrict stops reporting.
const maxStrictErrors = 100

// Decode decodes a stored v1 object, normalizing it as admission would. It returns an error for
// fields that admission would reject, unless started reports that the run is already in progress.
// An object without unknown fields in its spec is decoded in one pass.
func Decode[T any](raw []byte, into *T, started func() bool) error {
	unknown, err := strictjson.UnmarshalStrict(raw, into, strictjson.DisallowUnknownFields)
	if err != nil || len(unknown) < maxStrictErrors && !slices.ContainsFunc(unknown, isErrorInSpec) {
		return err
	}
	var object map[string]any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber() // keeps each number as it was written
	if err := decoder.Decode(&object); err != nil {
		return err
	}
	c := fieldChecker{isStoredObject: true}
	c.checkStruct(map[string]any{"spec": object["spec"]}, reflect.TypeFor[T](), nil, unknownPruned)
	if len(c.Rejected) > 0 && !started() {
		return c.Rejected.ToAggregate()
	}
	if raw, err = json.Marshal(object); err != nil {
		return err
	}
	*into = *new(T)
	return strictjson.UnmarshalCaseSensitivePreserveInts(raw, into)
}

func isErrorInSpec(err error) bool {
	fieldError, ok := errors.AsType[strictjson.FieldError](err)
	return ok && strings.HasPrefix(fieldError.FieldPath(), "spec.")
}
