package taskrun

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/network/imagelookup"
	"millrace/test/util/fixture"
)

func serve(t *testing.T, handler http.Handler) (host string) {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestStepArgsListTheEntrypointForEachArchitectureOfAMultiArchImage(t *testing.T) {
	other := map[bool]string{false: "amd64", true: "arm64"}[runtime.GOARCH == "amd64"]
	for command, want := range map[string]string{
		"/native": "-entrypoint /native -- x",
		"/other":  "-arch_word " + other + "=/other -default_words 1 -entrypoint /native -- x",
	} {
		host, index := serve(t, registry.New(registry.Logger(log.New(io.Discard, "", 0)))), v1.ImageIndex(empty.Index)
		for architecture, entrypoint := range map[string]string{runtime.GOARCH: "/native", other: command} {
			index = mutate.AppendManifests(index, mutate.IndexAddendum{
				Add:      fixture.Must(mutate.Config(empty.Image, v1.Config{Entrypoint: []string{entrypoint}, Cmd: []string{"unused"}})),
				Platform: &v1.Platform{OS: "linux", Architecture: architecture},
			})
		}
		fixture.Check(remote.WriteIndex(fixture.Must(name.ParseReference(host+"/tool")), index))
		w := newWorldWithRun(t, fmt.Sprintf("metadata: {name: run}\nspec: {taskSpec: {steps: [{name: a, image: %q, args: [x]}]}}", host+"/tool"))
		w.parts.Images = fixture.Must(imagelookup.NewRegistry(imagelookup.RegistryConfig{}))
		w.Do("reconcile")
		if got := strings.Join(w.pod().Spec.Containers[0].Args, " "); !strings.HasSuffix(got, "-wait_file_content "+want) {
			t.Errorf("arguments: %s, want the end %s", got, want)
		}
	}
}

func TestFailedLookupNamesTheMissingPullSecret(t *testing.T) {
	host := serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("WWW-Authenticate", `Basic realm="shop"`)
		w.WriteHeader(http.StatusUnauthorized)
	}))
	w := newWorldWithRun(t,
		"metadata: {name: run}\nspec: {podTemplate: {imagePullSecrets: [{name: typo}]}, taskSpec: {steps: [{name: a, image: '"+host+"/private'}]}}")
	w.parts.Images = fixture.Must(imagelookup.NewRegistry(imagelookup.RegistryConfig{}))
	w.Do("reconcile once")
	if got := w.run().Succeeded(); got.Reason != "PodCreationFailed" ||
		!strings.HasSuffix(got.Message, "pull Secret not found: default/typo") {
		t.Errorf("got %+v", got)
	}
}
