package fastjson

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"

	kjson "sigs.k8s.io/json"
)

// Opaque selects fields that need not be decoded. A name with a nil value selects that field, and any other value selects fields inside it.
type Opaque map[string]Opaque

// Object decodes a JSON object into a map, as [Unmarshal] does. The values that opaque selects may stay undecoded json.RawMessages.
func Object(raw []byte, opaque Opaque) (object map[string]any, err error) {
	fast := untypedValue{opaque: opaque}
	if jsonv2.Unmarshal(raw, &fast) == nil {
		if object, ok := fast.value.(map[string]any); ok {
			return object, nil
		}
	}
	err = kjson.UnmarshalCaseSensitivePreserveInts(raw, &object)
	return object, err
}

type untypedValue struct {
	value  any
	opaque Opaque
}

func (u *untypedValue) UnmarshalJSONFrom(d *jsontext.Decoder) (err error) {
	u.value, err = readValue(d, u.opaque)
	return err
}

func readValue(d *jsontext.Decoder, opaque Opaque) (value any, _ error) {
	token, err := d.ReadToken()
	switch token.Kind() {
	case '{':
		return readObject(d, opaque)
	case '[':
		list := []any{}
		for d.PeekKind() != ']' {
			element, err := readValue(d, nil)
			if err != nil {
				return nil, err
			}
			list = append(list, element)
		}
		_, err = d.ReadToken()
		return list, err
	case '"':
		return token.String(), nil
	case 't', 'f':
		return token.Bool(), nil
	case '0':
		number := json.Number(token.String())
		if whole, err := number.Int64(); err == nil {
			return whole, nil
		}
		return number.Float64()
	default: // null, or an error
		return value, err
	}
}

func readObject(d *jsontext.Decoder, opaque Opaque) (map[string]any, error) {
	object := map[string]any{}
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == '}' {
			return object, err
		}
		name := token.String()
		if inside, selected := opaque[name]; selected && inside == nil {
			var raw jsontext.Value
			raw, err = d.ReadValue()
			object[name] = json.RawMessage(bytes.Clone(raw))
		} else {
			object[name], err = readValue(d, inside)
		}
		if err != nil {
			return nil, err
		}
	}
}
