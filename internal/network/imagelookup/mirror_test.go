package imagelookup

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"millrace/test/util/fixture"
)

// Two registries can have different images under one name, so a mirror of both must know which one is meant.
func TestEntrypointNamesTheOriginalRegistryToAMirror(t *testing.T) {
	origins := map[string]string{}
	for _, origin := range []string{"docker.io", "registry.test"} {
		s := newFakeRegistry(t)
		s.pushIndex(t, "team/app:1", []string{"/" + origin})
		origins[origin] = s.URL
	}
	mirror := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if origin, ok := origins[req.URL.Query().Get("ns")]; ok {
			httputil.NewSingleHostReverseProxy(fixture.Must(url.Parse(origin))).ServeHTTP(w, req)
		} else if req.URL.Path != "/v2/" {
			http.NotFound(w, req)
		}
	}))
	defer mirror.Close()
	r := fixture.Must(NewRegistry(RegistryConfig{Mirror: mirror.URL, Transport: http.DefaultTransport}))
	for _, image := range []string{"docker.io/team/app:1", "registry.test/team/app:1"} {
		origin, _, _ := strings.Cut(image, "/")
		if got, err := r.Entrypoint(t.Context(), image, nil); err != nil || !slices.Equal(got.Entrypoint, []string{"/" + origin}) {
			t.Errorf("%s: got the entrypoint %q and the error %v, want /%s", image, got.Entrypoint, err, origin)
		}
	}
}
