package plainhttp

import (
	"fmt"
	"strings"
	"testing"
)

func TestPolicyListsOnlyTheNamedHosts(t *testing.T) {
	for _, c := range []struct{ text, canonical, listed, unlisted string }{
		{"auto", "none", "", "10.0.0.1 auto"},
		{"None", "none", "", "10.0.0.1 none"},
		{"Registry.ci.svc:5000", "registry.ci.svc:5000", "registry.ci.svc:5000 REGISTRY.ci.svc.:5000", "registry.ci.svc registry.ci.svc:5001 ci.svc:5000"},
		{"minio:80,\n 10.0.0.1 auto", "minio:80,10.0.0.1", "minio minio:80 10.0.0.1 10.0.0.1:9000", "minio:9000 10.0.0.10"},
		{"[fd00:0::1]:5000 fd00::2 [fd00::3]", "[fd00::1]:5000,fd00::2,fd00::3", "[fd00::1]:5000 [fd00:0::2]:1 [fd00::3]", "[fd00::1] [fd00::4]:5000"},
	} {
		p, err := Parse(c.text)
		if err != nil || p.String() != c.canonical {
			t.Errorf("%q: got %q (%v), want %q", c.text, p, err, c.canonical)
		}
		for hosts, want := range map[string]bool{c.listed: true, c.unlisted: false} {
			for host := range strings.FieldsSeq(hosts) {
				if p.Lists(host) != want {
					t.Errorf("%q lists %s: got %t", c.text, host, !want)
				}
			}
		}
	}
}

func TestTypoIsAnErrorThatNamesTheFix(t *testing.T) {
	for text := range strings.SplitSeq("non|false|atuo|none,a.example|http://a.example|a.example/ci|a.example:|a.example:50o0|a.example:70000|"+
		"a.example:0|10.0.0.256|10.0.0.0/8|*.svc|*|:5000", "|") {
		if _, err := Parse(text); !strings.Contains(fmt.Sprint(err), "want none by itself, or hosts such as") {
			t.Errorf("%q: got the error %v", text, err)
		}
	}
}
