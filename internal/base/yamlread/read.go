// Package yamlread reads all YAML and JSON that users write.
//
//	bytes ──▶ size limits ──▶ syntax tree ──▶ expansion limits ──▶ values ──▶ JSON or a Go type
//
// The input is parsed once, and aliases are expanded only after their total size is
// known. Scalars follow YAML 1.1, as in kubectl: no is false and 010 is 8.
package yamlread

import (
	"encoding/json"
	"errors"
	"reflect"

	"go.yaml.in/yaml/v3"
	kjson "sigs.k8s.io/json"
)

// A Document is the first non-empty document of an input.
type Document struct {
	// JSON is the content with sorted keys, or null if the input is empty.
	JSON []byte
	// Ignored lists the first few parts of the input that were left out of the JSON field:
	// overridden duplicate keys, and a second document.
	Ignored []*Error
	// LostLists records each duplicate key that overwrote a non-empty list with a different value.
	// It maps the key to the line number of its earlier occurrence, which held the list.
	LostLists map[string]int
	// Respelt lists up to maxRespelt numbers and booleans that are spelled differently in JSON: `1.20` becomes `1.2`, and `no` becomes `false`.
	// The change matters in a field that converts any scalar to a string, such as a param's value.
	Respelt []*Error
}

// Read is like ToJSON, but reports duplicate keys and extra documents in Ignored instead of
// failing.
func Read(data []byte) (Document, error) {
	return new(converter).parseAndConvert(data, nil)
}

// ToJSON converts exactly one YAML or JSON document to JSON with sorted keys. An empty
// input gives null. The error is an *Error.
func ToJSON(data []byte) ([]byte, error) {
	document, err := Read(data)
	if err != nil {
		return nil, err
	}
	if len(document.Ignored) > 0 {
		return nil, document.Ignored[0]
	}
	return document.JSON, nil
}

// Decode stores exactly one YAML or JSON document in the value that into points to.
// Field names are case-sensitive. The first unknown field or value of the wrong type is
// returned as an *Error.
func Decode(data []byte, into any) error {
	document, err := new(converter).parseAndConvert(data, reflect.TypeOf(into))
	if err != nil {
		return err
	}
	if len(document.Ignored) > 0 {
		return document.Ignored[0]
	}
	return wrapJSONError(kjson.UnmarshalCaseSensitivePreserveInts(document.JSON, into))
}

// DecodeJSON is like Decode, for generated JSON such as the result of ToJSON. Its errors have no
// line numbers, because the user never saw that JSON.
func DecodeJSON(raw []byte, into any) error {
	err := Decode(raw, into)
	if e, ok := errors.AsType[*Error](err); ok {
		e.Line, e.Column = 0, 0
	}
	return err
}

// DecodeLenient decodes as Tekton decodes the values of ConfigMaps: field names match in
// any case, and a number or boolean is accepted for a string. The warnings list the first
// few places where the result differs from what is written, such as an unknown field, a
// second document, or 1.10 read as "1.1".
func DecodeLenient(data []byte, into any) (warnings []*Error, err error) {
	document, err := (&converter{lenient: true}).parseAndConvert(data, reflect.TypeOf(into))
	if err != nil {
		return nil, err
	}
	return document.Ignored, wrapJSONError(json.Unmarshal(document.JSON, into))
}

// Tree returns the syntax tree of the first non-empty document, for its lines and
// columns. The tree is within the limits, so following its aliases is safe.
func Tree(data []byte) (*yaml.Node, error) {
	parsed, err := parse(data)
	return parsed.root, err
}

// wrapJSONError wraps an unexpected JSON encoding or decoding error as an *Error. It passes nil
// through.
func wrapJSONError(err error) error {
	if err == nil {
		return nil
	}
	return &Error{Message: err.Error(), redactedMessage: "a value has the wrong type"}
}
