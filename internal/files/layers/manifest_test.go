package layers

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/klauspost/compress/zstd"
)

// wantValidImage checks that the manifest with the given digest has a valid OCI image config, as a registry or an image scanner would check.
func (r *testRegistry) wantValidImage(digest string, createdAfter time.Time) {
	r.t.Helper()
	image, err := remote.Image(r.name.Digest(digest), remote.WithTransport(r))
	must(r.t, err)
	config, err := image.ConfigFile()
	must(r.t, err)
	layers, err := image.Layers()
	must(r.t, err)
	if config.Created.Before(createdAfter) || config.OS == "" || config.Architecture == "" || config.RootFS.Type != "layers" ||
		len(config.RootFS.DiffIDs) != len(layers) {
		r.t.Fatalf("the config for %d layers is %+v", len(layers), config)
	}
	for i, layer := range layers {
		compressed, err := layer.Compressed()
		must(r.t, err)
		content, err := zstd.NewReader(compressed)
		must(r.t, err)
		want, _, err := v1.SHA256(content)
		if content.Close(); err != nil || config.RootFS.DiffIDs[i] != want {
			r.t.Errorf("layer %d has the diff ID %s, want %s (%v)", i, config.RootFS.DiffIDs[i], want, err)
		}
	}
}

// testdata/v4 holds manifests and layers in version 4 of Millrace's workspace format. In that version the image config is empty, so it has no diff IDs.
func TestLayersOfFormatVersion4StayReadable(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("the files belong to root")
	}
	r, start := newTestRegistry(t), time.Now()
	read := func(name string) []byte {
		content, err := os.ReadFile("testdata/v4/" + name)
		must(t, err)
		return content
	}
	blobs := []v1.Layer{static.NewLayer([]byte("{}"), types.OCIConfigJSON)}
	for _, task := range []string{"clone", "left", "right"} {
		blobs = append(blobs, static.NewLayer(read(task+".tar.zst"), layerType))
	}
	var inputs []string
	for _, task := range []string{"left", "right"} {
		digest, err := r.put(t.Context(), read(task+".json"), blobs)
		must(t, err)
		inputs = append(inputs, digest)
	}
	const show = "{ find . -mindepth 1 | cut -c3- | sort; cat dir/file link left; stat -c '%a %Y' dir/file; } | xargs"
	outputs, got, err := r.script("join", show+"; touch new", inputs...)
	if want := "dir dir/file left link 1 2 1 2 left 600 1000"; err != nil || got != want {
		t.Fatalf("got %q and the error %v, want %q", got, err, want)
	}
	r.wantValidImage(outputs[0], start)
}

func TestOneLargeMatrixAfterAnotherFitsTheLimitsOfRegistries(t *testing.T) {
	t.Parallel()
	const size = 256
	r, start := newTestRegistry(t), time.Now()
	r.tamper = func(request string, response *http.Response) {
		if strings.HasPrefix(request, "GET /v2/ci/manifests") {
			raw, err := io.ReadAll(response.Body)
			must(t, err)
			manifest, err := v1.ParseManifest(bytes.NewReader(raw))
			must(t, err)
			if response.Body = io.NopCloser(bytes.NewReader(raw)); len(manifest.Layers)+1 > 200 || len(raw) > 200<<10 {
				t.Fatalf("a manifest has %d layers and %d bytes", len(manifest.Layers), len(raw))
			}
		}
	}
	inputs := r.write("clone", "source", "text")
	for _, matrix := range []string{"build", "test"} {
		// All combinations of the matrix have the same inputs, so the test pulls once and reuses the directory for each.
		w := Workspace{Dir: t.TempDir(), TempDir: t.TempDir()}
		state, err := r.Pull(t.Context(), inputs, w)
		must(t, err)
		inputs = nil
		for i := range size {
			file := fmt.Sprint(w.Dir, "/", matrix, i)
			must(t, os.WriteFile(file, []byte(fmt.Sprintln(i)), 0o644))
			digest, err := r.Push(t.Context(), state, w, matrix)
			must(t, err)
			must(t, os.Remove(file))
			inputs = append(inputs, digest)
		}
	}
	joined, _, err := r.script("join", "echo 1000 >build0", inputs...)
	must(t, err)
	_, got, err := r.script("sum", "ls | wc -l; echo $(($(cat build* test* | paste -sd+)))", joined...)
	if want := fmt.Sprint(2*size+1, "\n", size*(size-1)+1000); err != nil || got != want {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
	r.wantValidImage(joined[0], start)
}
