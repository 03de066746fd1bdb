package facet

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// ValueType is how the value of a facet is spelled in protobuf.
type ValueType uint8

const (
	TypeString ValueType = 0
	TypeInt64  ValueType = 1
	TypeInt32  ValueType = 2
	TypeBool   ValueType = 3
	// OmitEmpty goes with any: JSON leaves the field out when it is zero, and
	// protobuf does not.
	OmitEmpty ValueType = 4
)

func (s ValueType) format(n int64) string {
	if s == TypeBool {
		return strconv.FormatBool(n != 0)
	}
	return strconv.FormatInt(n, 10)
}

// ResolveProtobuf finds the numbers of the fields on the way, and how the value is
// spelled.
func (f *Definition) ResolveProtobuf(t reflect.Type) error {
	for i := range f.steps {
		s := &f.steps[i]
		if t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if s.kind == stepMember && t.Kind() == reflect.Map && t.Elem().Kind() == reflect.String {
			s.inMap, f.valueType, t = true, 0, t.Elem()
			continue
		}
		inList := s.kind != stepMember
		if inList != (t.Kind() == reflect.Slice) || t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8 {
			return fmt.Errorf("%s is no place for the step %d", t, i+1)
		}
		if inList {
			t = t.Elem()
			f.valueType = 0
		}
		if s.kind == stepEveryItem || s.kind == stepCount {
			continue
		}
		field, number, err := protobufField(t, s.Name)
		if err != nil {
			return err
		}
		s.FieldNumber = number
		if s.kind == stepMember {
			t = field.Type
			f.valueType = 0
			if _, options, _ := strings.Cut(field.Tag.Get("json"), ","); t.Kind() != reflect.Pointer && strings.Contains(options, "omitempty") {
				f.valueType = OmitEmpty
			}
		} else if field.Type.Kind() != reflect.String {
			return fmt.Errorf("%s is told by a %s, not by a string", t, field.Type)
		}
	}
	f.InProtobuf = true
	if f.steps[len(f.steps)-1].kind == stepCount {
		return nil
	}
	return f.setValueType(t)
}

func (f *Definition) setValueType(t reflect.Type) error {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch t.Kind() {
	case reflect.String:
		f.valueType |= TypeString
	case reflect.Int32:
		f.valueType |= TypeInt32
	case reflect.Int64:
		f.valueType |= TypeInt64
	case reflect.Bool:
		f.valueType |= TypeBool
	default:
		return fmt.Errorf("a %s is no value of a facet", t)
	}
	return nil
}

// protobufField is the field that has that name in JSON, and its number in protobuf.
func protobufField(t reflect.Type, name string) (reflect.StructField, int32, error) {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Struct {
		for field := range structFields(t) {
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
				return field, 0, fmt.Errorf("the number of %s: %w", name, err)
			}
			return field, int32(number), nil
		}
	}
	return reflect.StructField{}, 0, fmt.Errorf("%s has no field %s in protobuf", t, name)
}

func structFields(t reflect.Type) func(func(reflect.StructField) bool) {
	return func(yield func(reflect.StructField) bool) {
		for i := range t.NumField() {
			if !yield(t.Field(i)) {
				return
			}
		}
	}
}
