// Package redecode brings a decoded struct up to date with a newer version of the same object. It
// compares the old and new JSON or protobuf field by field, and decodes only the fields that differ.
//
// The package replaces a changed field, and never writes through the field's old pointer, slice or
// map. So it is safe to update a shallow copy of a struct while the original is in use.
package redecode

import (
	"bytes"
	"reflect"

	"millrace/internal/base/fastjson"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/protoscan"
)

// JSON decodes the document "after" into v, which must already hold the decoded form of the document "before". Both must be valid JSON.
// It returns false if it cannot decode only the changed parts, or if strict is true and one of them has an unknown field. Then v is undefined.
func JSON(v reflect.Value, before, after []byte, strict bool) bool {
	s := schemasOf(v.Type()).json
	return s != nil && s.updateJSON(v, before, after, strict)
}

// Protobuf is like [JSON], for two protobuf messages of a built-in kind.
func Protobuf(v reflect.Value, before, after []byte) bool {
	s := schemasOf(v.Type()).protobuf
	return s != nil && s.updateProtobuf(v, before, after)
}

// encodedFields holds the encoded bytes of each field of a struct, indexed by field number. An absent field is nil.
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

// splitJSON splits a JSON object into its fields. It returns false for a duplicate field, which a full decode would merge.
// The argument expected holds guesses for jsonscan.Members.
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
		if f.index != nil { // a nil index means that the struct has no such field; Unmarshal below then only validates the bytes
			value := v.FieldByIndex(f.index)
			if f.nested != nil && f.nested.updateNestedMessage(value, old[n], updated[n]) {
				continue
			}
			value.SetZero()
		}
		if message.Unmarshal(updated[n]) != nil { // the generated Unmarshal sets only this field, and does not reset the others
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
