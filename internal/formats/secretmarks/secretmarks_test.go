package secretmarks

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

func TestMarksFindTheirSecretsAndNothingElse(t *testing.T) {
	marks := Parse(Of("tok-7fQx2mVd", "short").String(), "not a mark 3:1 -9:0", Of("second-secret", "absent-secret").String())
	require.Equal(t, len(marks), 3)
	require.Equal(t, marks.Hide("tok-7fQx2mVd https://ci:tok-7fQx2mVd@host tok-7fQx2mVe short second-secret"), "*** https://ci:***@host tok-7fQx2mVe short ***")
	value := map[string]any{"list": []string{"a", `"second-secret"`}, "absent-secret": 1, "text": "x tok-7fQx2mVd"}
	require.Equal(t, marks.Find(value), []string{"second-secret", "tok-7fQx2mVd"})
	require.Equal(t, marks.In(value).String(), Of("tok-7fQx2mVd", "second-secret").String())
}

func FuzzMarkedSecretIsHidden(f *testing.F) {
	f.Add("before ", "tok-7fQx2mVd", " after", "12:ff 99999999999999999999:1")
	f.Add("aaaa", "aaaaaa", "a", "6:")
	f.Fuzz(func(t *testing.T, before, secret, after, otherMarks string) {
		if len(secret) < MinLength || strings.Contains(secret, "*") || len(otherMarks) > 500 {
			t.Skip("the secret is not masked, or could reappear")
		}
		if got := Parse(Of(secret).String(), otherMarks).Hide(before + secret + after); strings.Contains(got, secret) {
			t.Errorf("got %q", got)
		}
	})
}
