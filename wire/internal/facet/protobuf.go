package facet

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// ValueType is the protobuf type of an extracted value.
type ValueType uint8

// The supported value types.
const (
	TypeString ValueType = 0
	TypeInt64  ValueType = 1
	TypeInt32  ValueType = 2
	TypeBool   ValueType = 3
	// OmitEmpty flags a field tagged omitempty. Its zero value is treated as absent, as it is in
	// JSON.
	OmitEmpty ValueType = 4
)

func (t ValueType) format(n int64) string {
	if t == TypeBool {
		return strconv.FormatBool(n != 0)
	}
	return strconv.FormatInt(n, 10)
}

// ResolveProtobuf reads the path's field numbers and value type from the struct tags of t.
func (d *Definition) ResolveProtobuf(t reflect.Type) error {
	for i := range d.steps {
		s := &d.steps[i]
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if s.kind == stepField && t.Kind() == reflect.Map && t.Elem().Kind() == reflect.String {
			s.isMapKey, d.valueType, t = true, 0, t.Elem()
			continue
		}
		inList := s.kind != stepField
		if inList != (t.Kind() == reflect.Slice) || t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8 {
			return fmt.Errorf("type %s does not match path segment %d: lists need [], [#] or [name=value], and other types need a field name", t, i+1)
		}
		if inList {
			t = t.Elem()
			d.valueType = 0
		}
		if s.kind == stepEveryItem || s.kind == stepCountItems {
			continue
		}
		field, number, err := protobufField(t, s.Name)
		if err != nil {
			return err
		}
		s.FieldNumber = number
		if s.kind == stepField {
			t = field.Type
			d.valueType = 0
			if _, options, _ := strings.Cut(field.Tag.Get("json"), ","); t.Kind() != reflect.Pointer && strings.Contains(options, "omitempty") {
				d.valueType = OmitEmpty
			}
		} else if field.Type.Kind() != reflect.String {
			return fmt.Errorf("[name=value] needs a string field, but the field of %s has type %s", t, field.Type)
		}
	}
	d.InProtobuf = true
	if d.steps[len(d.steps)-1].kind == stepCountItems {
		return nil
	}
	return d.setValueType(t)
}

func (d *Definition) setValueType(t reflect.Type) error {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.String:
		d.valueType |= TypeString
	case reflect.Int32:
		d.valueType |= TypeInt32
	case reflect.Int64:
		d.valueType |= TypeInt64
	case reflect.Bool:
		d.valueType |= TypeBool
	default:
		return fmt.Errorf("cannot extract a field of type %s; it must be a string, int32, int64 or bool", t)
	}
	return nil
}

// protobufField returns the struct field with the given JSON name, and its protobuf number.
func protobufField(t reflect.Type, name string) (reflect.StructField, int32, error) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Struct {
		for field := range t.Fields() {
			jsonName, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			if jsonName != name {
				continue
			}
			tag := strings.Split(field.Tag.Get("protobuf"), ",")
			if len(tag) < 2 {
				break
			}
			number, err := strconv.ParseInt(tag[1], 10, 32)
			if err != nil {
				return field, 0, fmt.Errorf("parse protobuf field number of %s: %w", name, err)
			}
			return field, int32(number), nil
		}
	}
	return reflect.StructField{}, 0, fmt.Errorf("type %s has no protobuf field %s", t, name)
}
