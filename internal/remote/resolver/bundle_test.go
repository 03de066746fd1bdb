package resolver

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klauspost/compress/zstd"
	corev1 "k8s.io/api/core/v1"

	"millrace/test/util/remotes"
)

const bundleRef = "bundles bundle=registry.test/tasks name=build"

var buildLayer = remotes.Layer{Kind: "task", Name: "build", Content: "task"}

func TestBundleResolverFindsLayersAndRejectsInvalidBundles(t *testing.T) {
	host := remotes.New(t)
	digest := host.Push("tasks", remotes.Layer{Kind: "pipeline", Name: "build", Content: "pipeline", Raw: true}, buildLayer,
		remotes.Layer{Kind: "task", Name: "zstd", Content: string(zstd.EncodeTo(nil, []byte("task"))), Raw: true},
		remotes.Layer{Kind: "task", Name: "bomb", Content: strings.Repeat("x", 2*maxLayerBytes)})
	host.Push("plural", buildLayer, remotes.Layer{Kind: "Tasks", Name: "other"})
	host.Push("many", slices.Repeat([]remotes.Layer{buildLayer}, maxLayers+1)...)
	f := newFixture(t, host.ServeHTTP)
	equal(t, "source", f.resolves(bundleRef, "task"), "registry.test/tasks "+digest+" build")
	f.resolves(bundleRef+" kind=Pipeline", "pipeline")
	f.resolves(bundleRef+" name=zstd", "task")
	f.fails(bundleRef+" name=bomb", "decompressed layer exceeds")
	f.fails(bundleRef+" name=typo", "could not find object")
	f.fails(bundleRef+" bundle=registry.test/plural", "lower case and singular")
	f.fails(bundleRef+" bundle=registry.test/many", "21 layers")
	f.fails(bundleRef+" bundle=registry.test/typo", "HTTP 404")
	for range 2 {
		f.requests.Store(0)
		f.resolves(bundleRef+" bundle=registry.test/tasks@"+digest, "task")
	}
	equal(t, "requests for a cached digest", f.requests.Load(), 0)
}

func TestBundleResolverUsesPullSecretsAndCredentialHelpers(t *testing.T) {
	host := remotes.New(t)
	host.Push("tasks", buildLayer)
	f := newFixture(t, remotes.RequireLogin("me", "canary-right", host).ServeHTTP)
	for _, name := range []string{"wrong", "right"} {
		f.secret("team", name, corev1.DockerConfigJsonKey, `{"auths":{"registry.test":{"username":"me","password":"canary-`+name+`"}}}`)
	}
	f.objects["team/serviceaccounts/puller"] = corev1.ServiceAccount{ImagePullSecrets: []corev1.LocalObjectReference{{Name: "absent"},
		{Name: "wrong"}, {Name: "right"}}}
	t.Setenv("DOCKER_CONFIG", "")
	f.resolves(bundleRef+" secret=right", "task")
	f.resolves(bundleRef+" serviceAccount=puller", "task")
	f.fails(bundleRef+" secret=wrong", "HTTP 401")

	dir := t.TempDir()
	for name, content := range map[string]string{
		"config.json":             `{"credHelpers":{"registry.test":"cloud"}}`,
		"docker-credential-cloud": "#!/bin/sh\necho '{\"Username\":\"me\",\"Secret\":\"canary-right\"}'",
	} {
		equal(t, "write "+name, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o755), nil)
	}
	t.Setenv("DOCKER_CONFIG", dir)
	t.Setenv("PATH", dir)
	f.resolves(bundleRef+" secret=wrong", "task")
}

func TestErrorNamesTheMissingPullSecret(t *testing.T) {
	host := remotes.New(t)
	host.Push("tasks", buildLayer)
	newFixture(t, host.ServeHTTP).resolves(bundleRef+" secret=typo", "task")
	f := newFixture(t, remotes.RequireLogin("me", "canary", host).ServeHTTP)
	f.objects["team/serviceaccounts/default"] = corev1.ServiceAccount{ImagePullSecrets: []corev1.LocalObjectReference{{Name: "absent"}}}
	f.fails(bundleRef+" secret=typo", "HTTP 401 Unauthorized: check the credentials; pull Secret not found: team/typo, team/absent")
}

func TestBundlesHonorRetryAfter(t *testing.T) {
	host := remotes.New(t)
	host.Push("tasks", buildLayer)
	for _, limited := range []string{"/v2/", "/manifests/", "/blobs/"} {
		for _, value := range []string{"20", "Sat, 01 Jan 2000 00:00:20 GMT"} { // Both mean 20s: synctest's clock starts at 2000-01-01 00:00.
			synctest.Test(t, func(t *testing.T) {
				start := time.Now()
				f := newFixture(t, func(w http.ResponseWriter, r *http.Request) {
					if !strings.Contains(r.URL.Path, limited) || time.Since(start) >= 20*time.Second {
						host.ServeHTTP(w, r)
						return
					}
					w.Header().Set("Retry-After", value)
					w.WriteHeader(http.StatusTooManyRequests)
				})
				f.configure("bundleresolver-config", "fetch-timeout=10s")
				f.fails(bundleRef, "HTTP 429 Too Many Requests (Retry-After: 20s)")
				f.configure("bundleresolver-config", "")
				f.resolves(bundleRef, "task")
				equal(t, limited+": delay", time.Since(start), 20*time.Second)
			})
		}
	}
}
