package crds

import (
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// ParamType is the type of a parameter or result. If empty, it is inferred from the value.
type ParamType string

const (
	ParamTypeString ParamType = "string"
	ParamTypeArray  ParamType = "array"
	ParamTypeObject ParamType = "object"
)

// ParamValue is a string, an array of strings or an object of strings. The zero value is "".
//
// Its JSON form is the bare value. As in Tekton, any other JSON decodes to a string that holds its
// source text: 5 becomes "5" and [1,2] becomes "[1,2]". JSON null becomes "".
type ParamValue struct {
	// Type selects the field that holds the value. Empty selects StringVal.
	Type      ParamType
	StringVal string
	ArrayVal  []string
	ObjectVal map[string]string
}

// NewString returns a string value.
func NewString(s string) ParamValue {
	return ParamValue{Type: ParamTypeString, StringVal: s}
}

// NewArray returns an array value. It does not copy the slice.
func NewArray(elements ...string) ParamValue {
	return ParamValue{Type: ParamTypeArray, ArrayVal: elements}
}

// NewObject returns an object value. It does not copy the map.
func NewObject(keys map[string]string) ParamValue {
	return ParamValue{Type: ParamTypeObject, ObjectVal: keys}
}

// Equal reports whether v and w have the same type and content. Nil and empty lists or maps are
// equal.
func (v ParamValue) Equal(w ParamValue) bool {
	if v.kind() != w.kind() {
		return false
	}
	switch v.kind() {
	case ParamTypeArray:
		return slices.Equal(v.ArrayVal, w.ArrayVal)
	case ParamTypeObject:
		return maps.Equal(v.ObjectVal, w.ObjectVal)
	default:
		return v.StringVal == w.StringVal
	}
}

func (v ParamValue) kind() ParamType { return cmp.Or(v.Type, ParamTypeString) }

// UnmarshalJSON replaces the whole value. It accepts all well-formed JSON; see ParamValue.
func (v *ParamValue) UnmarshalJSON(raw []byte) error {
	if array, ok := decodeIfStartsWith[[]string](raw, '['); ok {
		*v = NewArray(array...)
		return nil
	}
	if object, ok := decodeIfStartsWith[map[string]string](raw, '{'); ok {
		*v = NewObject(object)
		return nil
	}
	text, err := decodeString(raw)
	if err != nil {
		return fmt.Errorf("parameter value: %w", err)
	}
	*v = NewString(text)
	return nil
}

// decodeIfStartsWith decodes raw as a T if raw starts with firstByte.
func decodeIfStartsWith[T any](raw []byte, firstByte byte) (value T, ok bool) {
	if len(raw) == 0 || raw[0] != firstByte {
		return value, false
	}
	return value, json.Unmarshal(raw, &value) == nil
}

// decodeString decodes a JSON string. For any other JSON value, it returns the JSON text itself.
func decodeString(raw []byte) (string, error) {
	var buffer [256]byte
	if unquoted, err := jsontext.AppendUnquote(buffer[:0], raw); err == nil { // the usual case, without the cost of starting a decoder
		return string(unquoted), nil
	}
	var text string
	if json.Unmarshal(raw, &text) == nil {
		return text, nil
	}
	if !json.Valid(raw) {
		return "", fmt.Errorf("not JSON: %.40q", raw)
	}
	return strings.ToValidUTF8(string(raw), "\uFFFD"), nil
}

// MarshalJSON encodes the bare value. A nil array or object becomes [] or {} to keep its type.
func (v ParamValue) MarshalJSON() ([]byte, error) {
	switch v.kind() {
	case ParamTypeString:
		return json.Marshal(v.StringVal)
	case ParamTypeArray:
		return json.Marshal(append([]string{}, v.ArrayVal...))
	case ParamTypeObject:
		if v.ObjectVal == nil {
			return []byte("{}"), nil
		}
		return json.Marshal(v.ObjectVal)
	default:
		return nil, fmt.Errorf("parameter value: unknown type %q", v.Type)
	}
}
