package facet

import (
	"slices"
	"testing"

	"millrace/wire/internal/input"
)

func TestExtractedFieldValuesSurviveEncodingAndDecoding(t *testing.T) {
	def, err := Parse("results[]")
	if err != nil {
		t.Fatal(err)
	}
	c := Collector{Tree: NewTree([]*Definition{def})}
	facets := c.Tree.Member([]byte("results")).EveryItem.ValueFacets
	c.Add(facets, Value{Text: input.Span{To: 3}})
	c.Add(facets, Value{Type: TypeInt64, Number: 42})
	encoded := string(c.Encode(nil, &input.Buffer{Data: []byte("url")}))
	if got, known := AllValues(c.Tree.Find(encoded, def, false)); !known || !slices.Equal(got, []string{"url", "42"}) {
		t.Errorf("got %q, known %v", got, known)
	}
	if _, known := c.Tree.Find(encoded, def, true); known {
		t.Error("a facet without field numbers is known in protobuf")
	}
}
