package jsoncursor

import "testing"

func TestAppendUnquotedDecodesEscapes(t *testing.T) {
	for quoted, want := range map[string]string{
		`a\n\"`: "a\n\"", `\u00e9`: "\u00e9", `\ud83d\ude00`: "\U0001F600", `\ud83dx`: "\uFFFDx", "\xff": "\uFFFD",
	} {
		if got := string(AppendUnquoted(nil, []byte(`"`+quoted+`"`))); got != want {
			t.Errorf("%q: got %q, want %q", quoted, got, want)
		}
	}
}
