package defaulting

import (
	"strings"
	"testing"

	"millrace/crds"
)

func TestQuoteAdviceNamesTheUnquotedItems(t *testing.T) {
	for text, want := range map[string]string{
		`[20, 22]`: "20 and 22 in quotes", `["--port",8080]`: "8080 in quotes", `{"b":true,"a":15,"c":"x"}`: "15 and true in quotes",
		`[1.2, 1.22]`:     "each item in quotes",
		`[1,2,3,4,5,6,7]`: "1, 2, 3, 4, 5 and the others in quotes", `["a",null]`: "", `[["a"]]`: "", `20`: "", `null`: "", ``: "", `[1`: "",
	} {
		if _, got, _ := strings.Cut(QuoteAdvice(crds.NewString(text)), ": put "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
