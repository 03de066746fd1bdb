package crds

import (
	"encoding/json"
	"testing"
)

// Guarantee 3: strings, string arrays and string maps keep their type. Any other JSON value is converted to a string.
func TestParamValueKeepsItsType(t *testing.T) {
	cases := []struct {
		name string
		json string
		want ParamValue
		// written is the expected encoding. If empty, the encoding must equal the input.
		written string
	}{
		{"string", `"a"`, NewString("a"), ""},
		{"empty string", `""`, NewString(""), ""},
		{"string that looks like an array", `"[\"a\"]"`, NewString(`["a"]`), ""},
		{"string with a variable", `"$(params.a[*])"`, NewString("$(params.a[*])"), ""},
		{"array", `["a","b"]`, NewArray("a", "b"), ""},
		{"empty array", `[]`, NewArray(), ""},
		{"object", `{"k":"v"}`, NewObject(map[string]string{"k": "v"}), ""},
		{"empty object", `{}`, NewObject(map[string]string{}), ""},
		{"number", `5`, NewString("5"), `"5"`},
		{"number as written", `1.50e3`, NewString("1.50e3"), `"1.50e3"`},
		{"boolean", `true`, NewString("true"), `"true"`},
		{"null", `null`, NewString(""), `""`},
		{"array of numbers", `[1,2]`, NewString("[1,2]"), `"[1,2]"`},
		{"mixed array", `["a",1]`, NewString(`["a",1]`), `"[\"a\",1]"`},
		{"nested object", `{"k":{"l":"v"}}`, NewString(`{"k":{"l":"v"}}`), `"{\"k\":{\"l\":\"v\"}}"`},
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			var param Param
			must(t, json.Unmarshal([]byte(`{"name":"p","value":`+c.json+`}`), &param))
			if !param.Value.Equal(c.want) {
				t.Errorf("read %s as %+v, want %+v", c.json, param.Value, c.want)
			}
			written, err := json.Marshal(param.Value)
			must(t, err)
			if c.written == "" {
				c.written = c.json
			}
			if string(written) != c.written {
				t.Errorf("wrote %s, want %s", written, c.written)
			}
		})
	}
}

// Decoders reuse slice elements, so UnmarshalJSON must clear the previous value.
func TestParamValueUnmarshalReplacesPreviousValue(t *testing.T) {
	value := NewObject(map[string]string{"old": "x"})
	must(t, json.Unmarshal([]byte(`{"new":"y"}`), &value))
	if !value.Equal(NewObject(map[string]string{"new": "y"})) {
		t.Errorf("decoded %+v, want an object with only new=y", value)
	}
	must(t, json.Unmarshal([]byte(`"s"`), &value))
	if value.Type != ParamTypeString || value.ObjectVal != nil {
		t.Errorf("the string still holds an object: %+v", value)
	}
}

func TestParamValueZeroIsTheEmptyString(t *testing.T) {
	written, err := json.Marshal(Param{Name: "p"})
	must(t, err)
	if want := `{"name":"p","value":""}`; string(written) != want {
		t.Errorf("wrote %s, want %s", written, want)
	}
	if !(ParamValue{}).Equal(NewString("")) {
		t.Error("the zero value is not the empty string")
	}
}

func TestParamValueRejectsInvalidJSONAndUnknownType(t *testing.T) {
	if _, err := json.Marshal(ParamValue{Type: "set"}); err == nil {
		t.Error("wrote a value of no known type")
	}
	for _, bad := range []string{``, `x`, `[`, `{"k":`, `"a`} {
		if err := new(ParamValue).UnmarshalJSON([]byte(bad)); err == nil {
			t.Errorf("read %q, which is not JSON", bad)
		}
	}
}

func TestParamValueEqualComparesTypeAndContent(t *testing.T) {
	values := []ParamValue{
		NewString(""), NewString("a"), NewArray(), NewArray("a"), NewArray("a", "b"),
		NewObject(nil), NewObject(map[string]string{"a": "b"}),
	}
	for i, v := range values {
		for j, w := range values {
			if v.Equal(w) != (i == j) {
				t.Errorf("%+v equals %+v: %t", v, w, v.Equal(w))
			}
		}
	}
	if !NewArray().Equal(NewArray([]string{}...)) || !NewObject(nil).Equal(NewObject(map[string]string{})) {
		t.Error("nil and empty differ")
	}
}

// FuzzParamValue checks that any valid JSON decodes, and that the decoded value survives a round trip.
func FuzzParamValue(f *testing.F) {
	for _, seed := range []string{`"a"`, `["a"]`, `{"a":"b"}`, `5`, `[1]`, `null`, `[null]`, `{"a":null}`,
		`{"a":1,"a":"b"}`, "\"\u2028<&>\"", `"\ud800"`, "{\"\xd5\":0}"} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var first, second ParamValue
		if err := json.Unmarshal(raw, &first); err != nil {
			if json.Valid(raw) {
				t.Fatalf("did not read %q: %v", raw, err)
			}
			return
		}
		written, err := json.Marshal(first)
		if err != nil {
			t.Fatalf("did not write what came of %q: %v", raw, err)
		}
		if err := json.Unmarshal(written, &second); err != nil {
			t.Fatalf("did not read its own %q: %v", written, err)
		}
		if !first.Equal(second) || first.Type != second.Type {
			t.Fatalf("%q became %+v and then %+v", raw, first, second)
		}
	})
}
