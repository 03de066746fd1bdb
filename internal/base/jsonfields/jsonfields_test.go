package jsonfields

import (
	"reflect"
	"testing"
	"time"
)

type Inner struct {
	A string `json:"a,omitempty"`
}

func isTime(t reflect.Type) bool { return t == reflect.TypeFor[time.Time]() }

func TestEmbeddedFieldsAreListedInPlace(t *testing.T) {
	type outer struct {
		Ignored int `json:"-"`
		Inner   `json:",inline"`

		B        int `json:"b,omitzero"`
		Untagged bool
	}
	got, ok := Of(reflect.TypeFor[outer](), isTime)
	want := []Field{
		{Name: "a", Index: []int{1, 0}, Type: reflect.TypeFor[string](), OmitEmpty: true},
		{Name: "b", Index: []int{2}, Type: reflect.TypeFor[int](), OmitZero: true},
		{Name: "Untagged", Index: []int{3}, Type: reflect.TypeFor[bool]()},
	}
	if !ok || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %t; want %+v", got, ok, want)
	}
}

func TestStructsThatNeedOtherRulesAreRejected(t *testing.T) {
	type hidesEmbedded struct {
		Inner

		Other string `json:"a"`
	}
	type quoted struct {
		N int `json:"n,string"`
	}
	for _, value := range []any{hidesEmbedded{}, quoted{}, struct{ *Inner }{}, struct{ time.Time }{}, struct{ _ int }{}} {
		if fields, ok := Of(reflect.TypeOf(value), isTime); ok {
			t.Errorf("%T: got %+v, want a rejection", value, fields)
		}
	}
}
