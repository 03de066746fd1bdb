// Package redecode updates a decoded struct to a new version of its encoding. It compares the two
// encodings field by field, and decodes only the fields that differ.
//
// A changed field gets a new value, and the memory that its old value points to is never modified. So a
// shallow copy of the old struct can be updated while the old struct is in use.
package redecode

import (
	"bytes"
	"reflect"

	"millrace/internal/base/fastjson"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// JSON updates v from one valid JSON document, before, to another, after. v must hold the decoded value of before. JSON reports
// whether it succeeded; if not, v is undefined. If strict is set, an unknown field in a changed part is a failure.
func JSON(v reflect.Value, before, after []byte, strict bool) bool {
	s := schemasOf(v.Type()).json
	return s != nil && s.updateJSON(v, before, after, strict)
}

// Protobuf is like [JSON], for two protobuf messages of a built-in kind.
func Protobuf(v reflect.Value, before, after []byte) bool {
	s := schemasOf(v.Type()).protobuf
	return s != nil && s.updateProtobuf(v, before, after)
}

// encodedFields holds the bytes of each field of a schema, or nil for an absent field.
type encodedFields [maxFields][]byte

func (s *schema) updateJSON(v reflect.Value, before, after []byte, strict bool) bool {
	var old, updated encodedFields
	if !s.splitJSON(before, &old, &updated, strict) || !s.splitJSON(after, &updated, &old, strict) {
		return false
	}
	for n, f := range s.fields {
		if bytes.Equal(old[n], updated[n]) {
			continue
		}
		value := v.FieldByIndex(f.index)
		if f.nested != nil && old[n] != nil && updated[n] != nil && f.nested.updateJSON(value, old[n], updated[n], strict) {
			continue
		}
		if value.SetZero(); updated[n] != nil && !fastjson.Try(updated[n], value.Addr().Interface(), strict) {
			return false
		}
	}
	return true
}

// splitJSON fails on a duplicate field, because a decoder merges its values.
func (s *schema) splitJSON(object []byte, into, expected *encodedFields, strict bool) bool {
	var n int
	var known bool
	return jsonscan.Members(object, func(name []byte) []byte {
		n, known = s.numberByName[string(name)]
		return expected[n]
	}, func(value []byte) bool {
		if !known {
			return !strict
		}
		first := into[n] == nil
		into[n] = value
		return first
	})
}

func (s *schema) updateProtobuf(v reflect.Value, before, after []byte) bool {
	var old, updated encodedFields
	message, ok := reflect.TypeAssert[interface{ Unmarshal(data []byte) error }](v.Addr())
	if !ok || !protoscan.SplitFields(before, old[:]) || !protoscan.SplitFields(after, updated[:]) {
		return false
	}
	for n, f := range s.fields {
		if bytes.Equal(old[n], updated[n]) {
			continue
		}
		if f.index != nil { // otherwise the field is unknown, and Unmarshal only validates it
			value := v.FieldByIndex(f.index)
			if f.nested != nil && f.nested.updateNestedMessage(value, old[n], updated[n]) {
				continue
			}
			value.SetZero()
		}
		if message.Unmarshal(updated[n]) != nil { // generated code leaves the other fields alone
			return false
		}
	}
	return true
}

func (s *schema) updateNestedMessage(v reflect.Value, oldField, newField []byte) bool {
	before, hadOne := protoscan.NestedMessage(oldField)
	after, hasOne := protoscan.NestedMessage(newField)
	return hadOne && hasOne && s.updateProtobuf(v, before, after)
}
