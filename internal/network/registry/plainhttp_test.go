package registry

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"

	"millrace/internal/network/egress"
	"millrace/internal/network/plainhttp"
	"millrace/test/util/require"
)

func TestUnlistedPlainRegistryGetsNoLoginButServesPublicImages(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, _, hasLogin := r.BasicAuth(); hasLogin || r.Method == http.MethodPost {
			t.Errorf("%s got a login", r.URL)
		}
		switch {
		case r.URL.Path == "/token":
			_, _ = io.WriteString(w, `{"token": "anonymous"}`)
		case r.Header.Get("Authorization") == "" || strings.Contains(r.URL.Path, "private"):
			w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token"`)
			w.WriteHeader(http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	guard := egress.LoginGuard{Next: http.DefaultTransport, PlainHTTP: func() plainhttp.Policy { return plainhttp.Policy{} }}
	for image, want := range map[string]error{"public": nil, "private": egress.ErrPlainHTTP} {
		ref, err := name.ParseReference(server.Listener.Addr().String() + "/" + image)
		require.NoError(t, err)
		if _, err := Get(t.Context(), guard, ref, []authn.AuthConfig{{Username: "ci", Password: "p"}, {IdentityToken: "t"}}); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", image, err, want)
		}
	}
}
