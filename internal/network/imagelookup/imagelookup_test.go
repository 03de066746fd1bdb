package imagelookup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/base/imageconfig"
	"millrace/test/util/fixture"
)

// A fakeRegistry is a plain HTTP image registry that counts requests.
type fakeRegistry struct {
	*httptest.Server
	requests atomic.Int32
	status   int    // if set, the status code of every response
	password string // if set, every request must present it
}

func newFakeRegistry(t *testing.T) *fakeRegistry {
	t.Helper()
	s := &fakeRegistry{}
	inner := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.requests.Add(1)
		if s.status != 0 {
			w.WriteHeader(s.status)
			return
		}
		if _, password, _ := r.BasicAuth(); password != s.password {
			w.Header().Set("WWW-Authenticate", `Basic realm="shop"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		inner.ServeHTTP(w, r)
	}))
	t.Cleanup(s.Close)
	return s
}

func (s *fakeRegistry) host() string { return fixture.Must(url.Parse(s.URL)).Host }

func (s *fakeRegistry) push(t *testing.T, repository string, entrypoint, cmd []string) v1.Hash {
	t.Helper()
	image := fixture.Must(mutate.Config(empty.Image, v1.Config{Entrypoint: entrypoint, Cmd: cmd}))
	ref := fixture.Must(name.ParseReference(s.host() + "/" + repository))
	if err := remote.Write(ref, image); err != nil {
		t.Fatal(err)
	}
	return fixture.Must(image.Digest())
}

func (s *fakeRegistry) pushIndex(t *testing.T, repository string, entrypoint []string) {
	t.Helper()
	image := fixture.Must(mutate.Config(empty.Image, v1.Config{Entrypoint: entrypoint}))
	index := mutate.AppendManifests(empty.Index, mutate.IndexAddendum{
		Add: image, Platform: &v1.Platform{OS: "linux", Architecture: runtime.GOARCH},
	})
	if err := remote.WriteIndex(fixture.Must(name.ParseReference(s.host()+"/"+repository)), index); err != nil {
		t.Fatal(err)
	}
}

func TestImageLookupResolvesTheDigestAndCachesTheImageConfig(t *testing.T) {
	s := newFakeRegistry(t)
	digest := s.push(t, "team/tool:v1", []string{"/tool"}, []string{"serve"})
	r := fixture.Must(NewRegistry(RegistryConfig{}))
	image := s.host() + "/team/tool:v1"
	got, err := r.Entrypoint(context.Background(), image, nil)
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf("%s/team/tool@%s", s.host(), digest); got.Pinned != want ||
		!slices.Equal(got.Entrypoint, []string{"/tool"}) || !slices.Equal(got.Cmd, []string{"serve"}) {
		t.Errorf("got %+v, want it pinned to %s", got, want)
	}
	before := s.requests.Load()
	if again, err := r.Entrypoint(context.Background(), image, nil); err != nil || again.Pinned != got.Pinned {
		t.Errorf("the second time: %+v %v", again, err)
	}
	// Expect a ping and a manifest request. The image config is cached.
	if n := s.requests.Load() - before; n > 2 {
		t.Errorf("%d requests for a known image", n)
	}
}

func TestImagesOfEveryRegistryAreLookedUpInTheMirror(t *testing.T) {
	s := newFakeRegistry(t)
	s.push(t, "library/busybox:latest", nil, []string{"sh"})
	s.pushIndex(t, "team/multi:v2", []string{"/multi"})
	r := fixture.Must(NewRegistry(RegistryConfig{Mirror: s.URL}))
	got, err := r.Entrypoint(context.Background(), "busybox", nil)
	if err != nil || !slices.Equal(got.Cmd, []string{"sh"}) || got.Pinned != "" {
		t.Errorf("busybox: %+v %v", got, err)
	}
	got, err = r.Entrypoint(context.Background(), "registry.invalid/team/multi:v2", nil)
	if err != nil || !slices.Equal(got.Entrypoint, []string{"/multi"}) {
		t.Errorf("multi: %+v %v", got, err)
	}
}

func TestRegistryNotFoundAndAuthErrorsArePermanentWhileServerErrorsAreNot(t *testing.T) {
	for status, final := range map[int]bool{404: true, 401: true, 403: true, 429: false, 500: false, 503: false} {
		s := newFakeRegistry(t)
		s.status = status
		_, err := fixture.Must(NewRegistry(RegistryConfig{Mirror: s.URL})).Entrypoint(context.Background(), "busybox", nil)
		if err == nil || errors.Is(err, imageconfig.ErrNoImage) != final {
			t.Errorf("%d: final %v, want %v: %v", status, errors.Is(err, imageconfig.ErrNoImage), final, err)
		}
	}
	s := newFakeRegistry(t)
	s.Close()
	_, err := fixture.Must(NewRegistry(RegistryConfig{Mirror: s.URL})).Entrypoint(context.Background(), "busybox", nil)
	if err == nil || errors.Is(err, imageconfig.ErrNoImage) {
		t.Errorf("unreachable registry: got %v, want a transient error", err)
	}
	_, err = fixture.Must(NewRegistry(RegistryConfig{})).Entrypoint(context.Background(), "Not An Image", nil)
	if !errors.Is(err, imageconfig.ErrNoImage) {
		t.Errorf("invalid image name: got %v, want imageconfig.ErrNoImage", err)
	}
}

func TestMirrorMustBeAURL(t *testing.T) {
	for _, mirror := range []string{"10.0.0.1:5000", "ftp://x", "http://", "http://x/path", "http://x y"} {
		if _, err := NewRegistry(RegistryConfig{Mirror: mirror}); err == nil || !strings.Contains(err.Error(), mirror) {
			t.Errorf("%s: %v", mirror, err)
		}
	}
}

func TestImageCacheStaysWithinItsSizeLimit(t *testing.T) {
	r := fixture.Must(NewRegistry(RegistryConfig{}))
	for i := range 2 * maxCachedImages {
		r.cacheImage(v1.Hash{Hex: fmt.Sprint(i)}, imageconfig.Image{})
	}
	if len(r.imageCache) > maxCachedImages {
		t.Errorf("%d images, at most %d", len(r.imageCache), maxCachedImages)
	}
}

func TestImageLookupFallsBackToAnotherLinuxArchitecture(t *testing.T) {
	s := newFakeRegistry(t)
	r := fixture.Must(NewRegistry(RegistryConfig{}))
	index := v1.ImageIndex(empty.Index)
	for _, platform := range []string{"unknown/unknown", "linux/s390x", "linux/" + runtime.GOARCH} {
		index = mutate.AppendManifests(index, mutate.IndexAddendum{
			Add:      fixture.Must(mutate.Config(empty.Image, v1.Config{Cmd: []string{platform}})),
			Platform: fixture.Must(v1.ParsePlatform(platform)),
		})
		fixture.Check(remote.WriteIndex(fixture.Must(name.ParseReference(s.host()+"/tool")), index))
		got, err := r.Entrypoint(t.Context(), s.host()+"/tool", nil)
		if linux := strings.HasPrefix(platform, "linux"); linux && !slices.Equal(got.Cmd, []string{platform}) ||
			!linux && !errors.Is(err, imageconfig.ErrNoImage) {
			t.Errorf("after adding %s: %+v, %v", platform, got, err)
		}
	}
}

// FuzzImageReferences checks that every valid image reference is rewritten to the mirror.
func FuzzImageReferences(f *testing.F) {
	f.Add("busybox")
	f.Add("ghcr.io/a/b@sha256:" + strings.Repeat("a", 64))
	f.Add("registry.example.com:5000/x:latest")
	f.Add("evil.com/docker.io/x")
	f.Add("a.b/c")
	mirror, err := NewRegistry(RegistryConfig{Mirror: "http://mirror:5000"})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, image string) {
		ref, err := name.ParseReference(image, name.WeakValidation)
		if err != nil {
			return
		}
		_, routed := mirror.route(ref)
		if at := routed.Context().RegistryStr(); at != "mirror:5000" {
			t.Errorf("%q is asked for at %s", image, at)
		}
	})
}
