//go:build e2e

package e2e

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"runtime"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"

	"millrace/test/util/remotes"
	"millrace/test/util/testimage"
)

// One private registry is served at two addresses. The controller's Docker config names a credential helper for only the first. The runs have no pull secret.
func TestCloudRegistriesComponentLogsInForCommandsAndBundles(t *testing.T) {
	s, registry := newSpace(t), remotes.New(t)
	private := remotes.RequireLogin("cloud", "canary", registry)
	listed, unlisted := serveOnNode(t, private), serveOnNode(t, private)
	registry.Push("tasks", remotes.Layer{Kind: "task", Name: "remote", Content: remoteTask})

	// This image contains the credential helper and is also the step's image. Load it into the cluster's own registry, from which nodes pull all images.
	image := helperImage(t)
	testimage.Load(t, image, listed+"/app:1")
	upload := httptest.NewServer(registry)
	defer upload.Close()
	ref, err := name.ParseReference(upload.Listener.Addr().String() + "/app:1")
	if err == nil {
		err = remote.Write(ref, image)
	}
	if err != nil {
		t.Fatal(err)
	}

	s.must("create", "configmap", "config-defaults", "--from-literal=workspace-plain-http="+nodeIP) // this controller runs in the test's namespace
	s.installWith([]string{"cloud-registries"}, "--resolver-allowed-hosts="+nodeIP, fmt.Sprintf(`
images: [{name: credential-helpers, newName: "%[1]s/app", newTag: "1"}]
configMapGenerator:
- name: millrace-docker-config
  namespace: tekton-pipelines
  literals: ['config.json={"credHelpers": {"%[1]s": "cloud"}}']
`, listed))
	for prefix, host := range map[string]string{"listed": listed, "unlisted": unlisted} {
		owner := "managedBy: " + localOwner
		s.create(runYAML("TaskRun", prefix+"-command", owner+`, taskSpec: {steps: [{name: s, image: "`+host+`/app:1"}]}`) +
			runYAML("TaskRun", prefix+"-bundle", owner+", taskRef: "+resolverRef("bundles", "bundle="+host+"/tasks", "name=remote")))
	}
	s.completes("taskrun/listed-command", "", "Succeeded")
	s.expectOutput(s.must("logs", "listed-command-pod", "-c", "step-s"), "from the image's entrypoint")
	s.completes("taskrun/listed-bundle", "{.status.provenance.refSource.uri}", "Succeeded", listed+"/tasks")
	s.completes("taskrun/unlisted-command", "", "add a pull secret")
	s.completes("taskrun/unlisted-bundle", "", "HTTP 401")
}

// helperImage returns an image with the machine's static busybox and testdata/credential-helper.
func helperImage(t *testing.T) v1.Image {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root := t.TempDir()
	build := exec.CommandContext(t.Context(), "sh", "-ec", `mkdir "$0/bin"; cp /bin/busybox "$0/bin/cp"; ln "$0/bin/cp" "$0/bin/echo"
install -D "$1" "$0/credential-helpers/docker-credential-cloud"
chmod -R a+rX "$0"; tar -C "$0" -c bin credential-helpers`, root, goProgram(t, "millrace/test/e2e/testdata/credential-helper"))
	build.Stderr = os.Stderr
	archive, err := build.Output()
	check(err)
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{OS: "linux", Architecture: runtime.GOARCH, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{User: "65532", Entrypoint: []string{"/bin/echo", "from the image's entrypoint"}}})
	check(err)
	image, err = mutate.AppendLayers(image, static.NewLayer(archive, types.DockerUncompressedLayer))
	check(err)
	return image
}
