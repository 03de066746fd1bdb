package command

import (
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	"millrace/test/util/require"
)

func TestYAMLEscapesControlCharactersInBlockStyle(t *testing.T) {
	var out strings.Builder
	require.NoError(t, PrintJSONOrYAML(&out, "yaml", map[string]any{"log": []string{"token â\u0080\u009d\x7f"}, "script": "a\nb\n"}))
	require.Equal(t, out.String(), "log:\n- \"token â\\x80\\x9D\\x7F\"\nscript: |\n  a\n  b\n")
}

func FuzzYAMLHasTheValueOfJSON(f *testing.F) {
	for _, seed := range []string{"\x7f", "a\u0085b\n", "\u2028", "\ufeff\uffff", "\U000e0001", "\n\tx", " a\n b", "<<", "yes", "1e3", "\x1b[2J", "\u202e"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !utf8.ValidString(text) || len(text) > 100 { // YAML limits the length of a key
			t.Skip()
		}
		var out strings.Builder
		got, want := map[string][]any{}, map[string][]any{text: {text}}
		require.NoError(t, PrintJSONOrYAML(&out, "yaml", want))
		require.NoError(t, yaml.Unmarshal([]byte(out.String()), &got))
		require.Equal(t, got, want)
		if strings.ContainsFunc(out.String(), func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) {
			t.Errorf("%q becomes %q", text, &out)
		}
	})
}
