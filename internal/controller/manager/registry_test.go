package manager

import (
	"strings"
	"testing"

	"millrace/internal/network/plainhttp"
)

func TestWarningAboutPlainHTTPNeedsAnUnlistedPrivateAddress(t *testing.T) {
	for _, c := range []struct {
		policy, repository string
		want               bool
	}{
		{"auto", "10.0.0.1:5000/ci", true}, {"auto,10.0.0.2", "10.0.0.1:5000/ci", true}, {"auto,10.0.0.1", "10.0.0.1:5000/ci", false},
		{"none", "10.0.0.1:5000/ci", false}, {"auto", "r.example/ci", false}, {"auto", "none", false}, {"auto", "", false},
	} {
		policy, err := plainhttp.Parse(c.policy)
		got := plainHTTPWarning(policy, c.repository)
		if err != nil || strings.Contains(got, "10.0.0.1:5000 over plain HTTP") != c.want || c.want != (got != "") {
			t.Errorf("%s with %s: got the warning %q (%v)", c.repository, c.policy, got, err)
		}
	}
}
