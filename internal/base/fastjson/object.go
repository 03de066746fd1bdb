package fastjson

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"

	kjson "sigs.k8s.io/json"
)

// Object decodes a JSON object into a map, as [Unmarshal] does. The value under the nested keys opaquePath may stay an undecoded json.RawMessage.
func Object(raw []byte, opaquePath ...string) (object map[string]any, err error) {
	fast := untypedValue{opaquePath: opaquePath}
	if jsonv2.Unmarshal(raw, &fast) == nil {
		if object, ok := fast.value.(map[string]any); ok {
			return object, nil
		}
	}
	err = kjson.UnmarshalCaseSensitivePreserveInts(raw, &object)
	return object, err
}

type untypedValue struct {
	value      any
	opaquePath []string
}

func (u *untypedValue) UnmarshalJSONFrom(d *jsontext.Decoder) (err error) {
	u.value, err = readValue(d, u.opaquePath)
	return err
}

func readValue(d *jsontext.Decoder, opaquePath []string) (value any, _ error) {
	token, err := d.ReadToken()
	switch token.Kind() {
	case '{':
		return readObject(d, opaquePath)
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

func readObject(d *jsontext.Decoder, opaquePath []string) (map[string]any, error) {
	object := map[string]any{}
	for {
		token, err := d.ReadToken()
		if err != nil || token.Kind() == '}' {
			return object, err
		}
		switch name := token.String(); {
		case len(opaquePath) == 0 || name != opaquePath[0]:
			object[name], err = readValue(d, nil)
		case len(opaquePath) > 1:
			object[name], err = readValue(d, opaquePath[1:])
		default:
			var raw jsontext.Value
			raw, err = d.ReadValue()
			object[name] = json.RawMessage(bytes.Clone(raw))
		}
		if err != nil {
			return nil, err
		}
	}
}
