package describe

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/cli/command"
	"millrace/test/util/require"
)

func TestJSONHasTheExactResultsOfTheRunItself(t *testing.T) {
	c := scenario(t, "results")
	for name, want := range map[string]string{
		"run-build": `[{"name":"version","value":"1.0"}]`,
		"run": `[{"name":"version","value":"1.0\n"},{"name":"report","value":"2 passed\n\n\t\u001b[31m1 skipped\n"},` +
			`{"name":"tags","value":["v1","","two\nlines"]},{"name":"image","value":{"digest":"sha256:0a","url":"example.com/app"}},` +
			`{"name":"no-text","value":""},{"name":"no-elements","value":[]},{"name":"no-keys","value":{}}]`,
	} {
		var out strings.Builder
		require.NoError(t, command.WriteJSON(&out, c.summary(name, 100), ""))
		var got struct{ Results json.RawMessage }
		if err := json.Unmarshal([]byte(out.String()), &got); err != nil || string(got.Results) != want {
			t.Errorf("%s: got %s and %v, want %s", name, got.Results, err, want)
		}
	}
}

func TestTextHasTheResultsOfATaskRun(t *testing.T) {
	if got := scenario(t, "results").text("run-build", 100); !strings.HasSuffix(got, "\n\nResults:\n  version: 1.0\n") {
		t.Errorf("got\n%s", got)
	}
}

func TestLongResultIsNotWrappedAndAHugeOneIsTruncated(t *testing.T) {
	const note = "    [truncated; describe -o json prints the whole value]"
	image := "example.com/app@sha256:" + strings.Repeat("0a", 32)
	for value, want := range map[string][]string{
		image:                     {"    " + image},
		strings.Repeat("x", 501):  {"    " + strings.Repeat("x", 499) + "…", note},
		strings.Repeat("x\n", 20): slices.Repeat([]string{"    x"}, 20),
		strings.Repeat("x\n", 21): append(slices.Repeat([]string{"    x"}, 20), note),
	} {
		r := &renderer{Summary: &Summary{Results: []Result{{"r", crds.NewString(value)}}}, width: 80}
		if got, want := r.resultList(), append([]string{"Results:", "  r:"}, want...); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
