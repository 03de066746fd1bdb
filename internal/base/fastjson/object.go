package fastjson

import (
	"bytes"
	"encoding/json"
	"strconv"

	kjson "sigs.k8s.io/json"

	"millrace/internal/base/jsoncursor"
)

// Opaque selects fields that need not be decoded. A name with a nil value selects that field, and any other value selects fields inside it.
type Opaque map[string]Opaque

// Object decodes a JSON object into a map, as [Unmarshal] does. The values that opaque selects may stay undecoded json.RawMessages.
func Object(raw []byte, opaque Opaque) (object map[string]any, err error) {
	d := decoder{Data: raw}
	if d.Peek() == '{' && jsoncursor.Valid(raw) {
		if fast, ok := d.untypedObject(opaque); ok {
			return fast, nil
		}
	}
	err = kjson.UnmarshalCaseSensitivePreserveInts(raw, &object)
	return object, err
}

func (d *decoder) untypedObject(opaque Opaque) (map[string]any, bool) {
	object, count := map[string]any{}, 0
	for more := d.Enter(); more; more = d.Next() {
		name := d.keep(d.Name())
		var ok bool
		if inside, selected := opaque[name]; selected && inside == nil {
			object[name] = json.RawMessage(bytes.Clone(d.Value()))
		} else if object[name], ok = d.untypedValue(inside); !ok {
			return nil, false
		}
		count++
	}
	return object, len(object) == count
}

// untypedValue decodes a whole number as an int64, as Kubernetes' decoder does.
func (d *decoder) untypedValue(opaque Opaque) (any, bool) {
	switch first := d.Peek(); first {
	case '{':
		return d.untypedObject(opaque)
	case '[':
		list := []any{}
		for more := d.Enter(); more; more = d.Next() {
			item, ok := d.untypedValue(nil)
			if !ok {
				return nil, false
			}
			list = append(list, item)
		}
		return list, true
	case '"':
		return d.text(), true
	case 't', 'f':
		d.Value()
		return first == 't', true
	case 'n':
		return nil, d.Null()
	}
	number := string(d.Value())
	if whole, err := strconv.ParseInt(number, 10, 64); err == nil {
		return whole, true
	}
	fraction, err := strconv.ParseFloat(number, 64)
	return fraction, err == nil
}
