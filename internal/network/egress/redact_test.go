package egress

import (
	"net/url"
	"testing"
)

var redactions = map[string]string{
	"https://Host.test/a%2Fb@v1?ref=main&at=a@b":                 "https://Host.test/a%2Fb@v1?ref=main&at=a@b",
	"git+https://me:p@ss@host.test:8443/repo":                    "git+https://host.test:8443/repo",
	"https://token@host.test?access_token=x":                     "https://host.test",
	"https://host.test/t?X-Amz-Signature=x&versionId=1&sig=x":    "https://host.test/t?versionId=1",
	"https://host.test/t?private%5Ftoken=x&api-key=x&keyword=ci": "https://host.test/t?keyword=ci",
	"git+ssh://git:password@host.test/repo":                      "git+ssh://git@host.test/repo",
	"git+git@host.test:repo":                                     "git+git@host.test:repo",
}

func TestCredentialsAreRemovedFromURLs(t *testing.T) {
	for address, want := range redactions {
		if got := WithoutCredentials(address); got != want {
			t.Errorf("%s: got %s, want %s", address, got, want)
		}
	}
}

func FuzzWithoutCredentials(f *testing.F) {
	for address := range redactions {
		f.Add(address)
	}
	f.Fuzz(func(t *testing.T, address string) {
		before, err := ParseURL(address)
		if err != nil {
			return
		}
		if after, err := url.Parse(WithoutCredentials(address)); err != nil || after.User != nil || after.Host != before.Host || after.Path != before.Path {
			t.Errorf("%q became %v, %v", address, after, err)
		}
	})
}
