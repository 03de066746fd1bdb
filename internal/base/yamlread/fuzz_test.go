package yamlread

import (
	"bytes"
	"encoding/json"
	"errors"
	"regexp"
	"testing"

	"sigs.k8s.io/yaml"
)

// notComparable matches inputs that sigs.k8s.io/yaml reads differently: it does not skip
// an empty first document, and it reads a value with the bare tag ! as a string.
var notComparable = regexp.MustCompile(`---|!([^!\w]|$)|^\xff\xfe|^\xfe\xff|\x{feff}`)

// FuzzToJSON checks that the output is bounded and stable, and equals kubectl's.
func FuzzToJSON(f *testing.F) {
	for _, cases := range []map[string]string{accepted, rejected} {
		for input := range cases {
			f.Add([]byte(input))
		}
	}
	f.Add([]byte(doubling("{<<: [*a%[2]d, *a%[2]d]}")))
	f.Add([]byte("tasks:\n- {name: a, runAfter: [b], retries: 2, timeout: 5s, labels: {a: b}} # comment\n- name: >-\n    text\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := ToJSON(data)
		_, lenientErr := DecodeLenient(data, new(spec))
		for _, err := range []error{err, lenientErr, Decode(data, new(spec))} {
			if e, ok := errors.AsType[*Error](err); err != nil && (!ok || e.Message == "") {
				t.Fatalf("unexpected error: %#v", err)
			}
		}
		if err != nil {
			return
		}
		if !json.Valid(got) || len(got) > 2*MaxBytes {
			t.Fatalf("%d bytes of output: %.200s", len(got), got)
		}
		if json.Valid(data) || notComparable.Match(data) {
			return
		}
		if want, err := yaml.YAMLToJSON(data); err == nil && !bytes.Equal(got, want) {
			t.Fatalf("got %s, but sigs.k8s.io/yaml gives %s", got, want)
		}
	})
}
