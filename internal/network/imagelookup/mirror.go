package imagelookup

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
)

func parseMirror(mirror string) (name.Registry, error) {
	u, err := url.Parse(mirror)
	if err != nil {
		return name.Registry{}, err
	}
	switch {
	case u.Host == "" || (u.Path != "" && u.Path != "/"):
		return name.Registry{}, errors.New("want http://host:port or https://host:port")
	case u.Scheme == "http":
		return name.NewRegistry(u.Host, name.Insecure)
	case u.Scheme == "https":
		return name.NewRegistry(u.Host)
	default:
		return name.Registry{}, fmt.Errorf("scheme %q: want http or https", u.Scheme)
	}
}

// route returns the transport and the reference with which to look up an image. With a mirror, both lead to the mirror.
func (r *Registry) route(ref name.Reference) (http.RoundTripper, name.Reference) {
	if r.mirror == nil {
		return r.transport, ref
	}
	repository := r.mirror.Repo(ref.Context().RepositoryStr())
	transport := withOrigin{r.transport, repository, strings.Replace(ref.Context().RegistryStr(), name.DefaultRegistry, "docker.io", 1)}
	if _, ok := ref.(name.Digest); ok {
		return transport, repository.Digest(ref.Identifier())
	}
	return transport, repository.Tag(ref.Identifier())
}

// withOrigin tells a mirror of several registries which one a manifest or blob is from, as containerd does.
// It leaves other requests alone, because a redirect can lead to a signed URL.
type withOrigin struct {
	next       http.RoundTripper
	repository name.Repository // in the mirror
	origin     string
}

func (t withOrigin) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Host == t.repository.RegistryStr() && strings.HasPrefix(req.URL.Path, "/v2/"+t.repository.RepositoryStr()+"/") {
		req = req.Clone(req.Context())
		query := req.URL.Query()
		query.Set("ns", t.origin)
		req.URL.RawQuery = query.Encode()
	}
	return t.next.RoundTrip(req)
}
