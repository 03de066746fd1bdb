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
	// Ignored lists the first few parts that JSON lacks: duplicate keys, of which the
	// last one wins, and a second document.
	Ignored []*Error
}

// Read is ToJSON for callers that tolerate what kubectl tolerates.
func Read(data []byte) (Document, error) {
	return new(converter).read(data, nil)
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
	document, err := new(converter).read(data, reflect.TypeOf(into))
	if err != nil {
		return err
	}
	if len(document.Ignored) > 0 {
		return document.Ignored[0]
	}
	return undecodable(kjson.UnmarshalCaseSensitivePreserveInts(document.JSON, into))
}

// DecodeJSON is Decode for generated JSON, such as the result of ToJSON. Its errors have
// no line, because the user has not seen that text.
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
	document, err := (&converter{lenient: true}).read(data, reflect.TypeOf(into))
	if err != nil {
		return nil, err
	}
	return document.Ignored, undecodable(json.Unmarshal(document.JSON, into))
}

// Tree returns the syntax tree of the first non-empty document, for its lines and
// columns. The tree is within the limits, so following its aliases is safe.
func Tree(data []byte) (*yaml.Node, error) {
	parsed, err := parse(data)
	return parsed.root, err
}

// undecodable wraps an error that the converter did not foresee.
func undecodable(err error) error {
	if err == nil {
		return nil
	}
	return &Error{Message: err.Error(), redacted: "a value has the wrong type"}
}
