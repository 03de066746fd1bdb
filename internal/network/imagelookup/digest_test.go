package imagelookup

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/fixture"
)

func TestDigestFollowsATagThatIsPushedAgain(t *testing.T) {
	s := newFakeRegistry(t)
	r, image := fixture.Must(NewRegistry(RegistryConfig{})), strings.TrimPrefix(s.URL, "http://")+"/app:1"
	for _, command := range []string{"/old", "/new"} {
		s.pushIndex(t, "app:1", []string{command})
		want := fixture.Must(r.Entrypoint(t.Context(), image, nil))
		if got, err := r.Digest(t.Context(), image, nil); err != nil || want.Entrypoint[0] != command || !strings.HasSuffix(want.Pinned, "@"+got) {
			t.Errorf("got the digest %q and the error %v, want the digest of %+v with the command %s", got, err, want, command)
		}
	}
	s.status = http.StatusNotFound
	if got, err := r.Digest(t.Context(), image, nil); err == nil {
		t.Errorf("got the digest %q of a deleted image, want an error", got)
	}
}

type manifestRecorder struct{ requests *[]string }

func (m manifestRecorder) RoundTrip(req *http.Request) (*http.Response, error) {
	if strings.Contains(req.URL.Path, "/manifests/") {
		*m.requests = append(*m.requests, req.Method+" "+req.URL.RequestURI())
	}
	return http.DefaultTransport.RoundTrip(req)
}

func TestDigestNamesTheOriginalRegistryToAMirror(t *testing.T) {
	s := newFakeRegistry(t)
	s.pushIndex(t, "team/app:1", []string{"/app"})
	var got []string
	r := fixture.Must(NewRegistry(RegistryConfig{Mirror: s.URL, Transport: manifestRecorder{&got}}))
	for _, image := range []string{"team/app:1", "registry.test/team/app:1"} {
		fixture.Must(r.Digest(t.Context(), image, nil))
	}
	if want := []string{"HEAD /v2/team/app/manifests/1?ns=docker.io", "HEAD /v2/team/app/manifests/1?ns=registry.test"}; !slices.Equal(got, want) {
		t.Errorf("got the requests %q, want %q", got, want)
	}
}
