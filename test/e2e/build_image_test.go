//go:build e2e

package e2e

import (
	"archive/tar"
	"io"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/test/util/remotes"
	"millrace/test/util/testimage"
)

// loadBuildahImage builds a stand-in for the public Buildah image from this machine's buildah binary, and loads it into the cluster.
// Its registries.conf redirects Docker Hub to the cluster's own registry, and allows plain HTTP for any registry at the node's IP address.
func loadBuildahImage(t *testing.T) {
	t.Helper()
	testimage.Load(t, testimage.Debian(t, []string{"/usr/bin/buildah"}, map[string]string{
		"etc/containers/policy.json": `{"default": [{"type": "insecureAcceptAnything"}]}`,
		"etc/containers/registries.conf": `registry = [{prefix = "docker.io", location = "` + nodeIP + `:5000", insecure = true},
{location = "` + nodeIP + `", insecure = true}]`,
	}), "quay.io/buildah/stable:v1.43")
}

// The test runs docs/guides/build-image.md, which builds one image from a git repository and one from local files. The registry requires a password.
func TestBuildImageGuidePushesImagesAndReportsTheirDigests(t *testing.T) {
	t.Parallel()
	testimage.LoadGit(t)
	loadBuildahImage(t)
	host := remotes.New(t)
	host.Commit(map[string]string{
		"greeting":   "Hello from git\n",
		"Dockerfile": "FROM docker.io/library/busybox\nCOPY greeting /\nRUN tr a-z A-Z </greeting >/message\n",
	})
	registry := serveOnNode(t, remotes.RequireLogin("ci", "canary", host))
	shell := newPageShell(t, program(t), "REPO_URL=http://"+serveOnNode(t, host)+"/repo", "IMAGE="+registry+"/team/app",
		"REGISTRY="+registry, "REGISTRY_USER=ci", "REGISTRY_PASSWORD=canary")
	shell.follow("guides/build-image.md")

	results := shell.run(`kubectl get pipelineruns -o jsonpath='{range .items[*]}` +
		`{.status.results[?(@.name=="IMAGE_URL")].value}@{.status.results[?(@.name=="IMAGE_DIGEST")].value}{"\n"}{end}'`)
	local := httptest.NewServer(host)
	defer local.Close()
	for tag, want := range map[string]string{"v1": "HELLO FROM GIT\n", "dev": "Hello from my working tree\n"} {
		image, digest := pullImage(t, local.Listener.Addr().String()+"/team/app:"+tag)
		if pushed := registry + "/team/app:" + tag + "@" + digest + "\n"; !strings.Contains(results, pushed) {
			t.Errorf("the registry holds %sbut the runs report:\n%s", pushed, results)
		}
		if got := fileInImage(t, image, "message"); got != want {
			t.Errorf("/message in the image %s is %q, want %q", tag, got, want)
		}
	}
}

func pullImage(t *testing.T, reference string) (image v1.Image, digest string) {
	t.Helper()
	ref, err := name.ParseReference(reference)
	if err != nil {
		t.Fatal(err)
	}
	manifest, err := remote.Get(ref)
	if err != nil {
		t.Fatal(err)
	}
	if image, err = manifest.Image(); err != nil {
		t.Fatal(err)
	}
	return image, manifest.Digest.String()
}

func fileInImage(t *testing.T, image v1.Image, path string) string {
	t.Helper()
	files := mutate.Extract(image)
	defer files.Close()
	for archive := tar.NewReader(files); ; {
		header, err := archive.Next()
		if err != nil {
			t.Fatalf("find %s in the image: %v", path, err)
		}
		if header.Name == path {
			text, err := io.ReadAll(archive)
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
	}
}
