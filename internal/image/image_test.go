package main

import (
	"archive/tar"
	"bytes"
	"context"
	"debug/elf"
	"errors"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/google/go-containerregistry/pkg/v1/validate"
)

// stubModule creates a temporary Go module with stubs of the three binaries in the image.
func stubModule(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	write(t, filepath.Join(dir, "go.mod"), "module millrace\n\ngo 1.27.0\n")
	write(t, filepath.Join(dir, "main.go"), "package main\n\nvar version string\n\nfunc main() { println(version) }\n")
	write(t, filepath.Join(dir, "entrypoint", "cel", "main.go"), "package main\n\nfunc main() {}\n")
	write(t, filepath.Join(dir, "entrypoint", "local", "main.go"), "package main\n\nfunc main() {}\n")
	write(t, filepath.Join(dir, "entrypoint", "mask", "main.go"), "package main\n\nfunc main() {}\n")
	write(t, filepath.Join(dir, "entrypoint", "transfer", "main.go"), "package main\n\nfunc main() {}\n")
	write(t, filepath.Join(dir, "entrypoint", "main.go"), "package main\n\nfunc main() {}\n")
	return dir
}

func write(t *testing.T, file, content string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(file), 0o755))
	must(t, os.WriteFile(file, []byte(content), 0o644))
}

// fakeCABundle writes a file that the builder accepts as a CA bundle, and returns its path.
func fakeCABundle(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "ca.crt")
	write(t, file, "-----BEGIN CERTIFICATE-----\n")
	return file
}

// buildLayout builds the image into a temporary directory, and returns the directory and the command's output.
func buildLayout(t *testing.T, args ...string) (dir, output string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "layout")
	var out strings.Builder
	args = append([]string{"-out", dir, "-version", "v1.2.3", "-ca", fakeCABundle(t)}, args...)
	must(t, run(t.Context(), args, &out))
	return dir, out.String()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func digest(t *testing.T, dir string) string {
	t.Helper()
	index, err := readLayout(dir)
	must(t, err)
	d, err := index.Digest()
	must(t, err)
	return d.String()
}

// images returns the images of an index, keyed by platform.
func images(t *testing.T, index v1.ImageIndex) map[string]v1.Image {
	t.Helper()
	manifest, err := index.IndexManifest()
	must(t, err)
	found := map[string]v1.Image{}
	for _, each := range manifest.Manifests {
		image, err := index.Image(each.Digest)
		must(t, err)
		found[each.Platform.String()] = image
	}
	return found
}

func TestImageHasStaticBinariesCABundleAndNonrootUser(t *testing.T) {
	dir, output := buildLayout(t, "-module", stubModule(t), "-revision", "abc", "-source", "https://example.com/millrace")
	index, err := readLayout(dir)
	must(t, err)
	must(t, validate.Index(index))

	machines := map[string]elf.Machine{"linux/amd64": elf.EM_X86_64, "linux/arm64": elf.EM_AARCH64}
	all := images(t, index)
	if len(all) != len(machines) {
		t.Errorf("got images %v, want one each for amd64 and arm64", all)
	}
	for platform, machine := range machines {
		image, ok := all[platform]
		if !ok {
			t.Errorf("no image for %s", platform)
			continue
		}
		checkConfig(t, image, platform)
		checkFiles(t, image, machine)
	}
	for _, want := range []string{"linux/amd64", "linux/arm64", "entrypoint", "MB compressed", digest(t, dir) + "  v1.2.3"} {
		if !strings.Contains(output, want) {
			t.Errorf("the output lacks %q:\n%s", want, output)
		}
	}
}

func checkConfig(t *testing.T, image v1.Image, platform string) {
	t.Helper()
	file, err := image.ConfigFile()
	must(t, err)
	if got := file.Platform().String(); got != platform {
		t.Errorf("configuration is for %s, the index says %s", got, platform)
	}
	if !file.Created.Equal(time.Unix(0, 0)) {
		t.Errorf("creation time = %v, want the Unix epoch", file.Created)
	}
	if file.Config.User != "65532:65532" || strings.Join(file.Config.Entrypoint, " ") != "/millrace" {
		t.Errorf("got user %q and entrypoint %q, want 65532:65532 and /millrace", file.Config.User, file.Config.Entrypoint)
	}
	for label, want := range map[string]string{"title": "millrace", "version": "v1.2.3", "revision": "abc", "source": "https://example.com/millrace"} {
		if got := file.Config.Labels["org.opencontainers.image."+label]; got != want {
			t.Errorf("label %s is %q, want %q", label, got, want)
		}
	}
	media, err := image.MediaType()
	must(t, err)
	if media != types.OCIManifestSchema1 {
		t.Errorf("media type = %s, want an OCI manifest", media)
	}
}

func checkFiles(t *testing.T, image v1.Image, machine elf.Machine) {
	t.Helper()
	modes := map[string]int64{
		"etc": 0o755, "etc/group": 0o444, "etc/passwd": 0o444, "etc/ssl": 0o755, "etc/ssl/certs": 0o755,
		"etc/ssl/certs/ca-certificates.crt": 0o444, "entrypoint": 0o555, "cel": 0o555, "local": 0o555, "mask": 0o555, "transfer": 0o555, "millrace": 0o555,
	}
	content := mutate.Extract(image)
	defer content.Close()
	for r := tar.NewReader(content); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(t, err)
		mode, wanted := modes[h.Name]
		if !wanted || h.Mode != mode || h.Uid != 0 || h.Gid != 0 || !h.ModTime.Equal(time.Unix(0, 0)) {
			t.Errorf("unexpected tar entry %s: mode %o, user %d, time %v, known name: %v", h.Name, h.Mode, h.Uid, h.ModTime, wanted)
		}
		delete(modes, h.Name)
		if mode == 0o555 {
			checkStatic(t, h.Name, r, machine)
		}
	}
	for missing := range modes {
		t.Errorf("%s is missing", missing)
	}
}

func checkStatic(t *testing.T, name string, r io.Reader, machine elf.Machine) {
	t.Helper()
	content, err := io.ReadAll(r)
	must(t, err)
	program, err := elf.NewFile(bytes.NewReader(content))
	must(t, err)
	if program.Machine != machine {
		t.Errorf("%s is for %v, not %v", name, program.Machine, machine)
	}
	for _, segment := range program.Progs {
		if segment.Type == elf.PT_INTERP {
			t.Errorf("%s is dynamically linked", name)
		}
	}
	if name == "millrace" && !bytes.Contains(content, []byte("v1.2.3")) {
		t.Error("the millrace binary does not contain its version")
	}
}

// crane, skopeo and ctr look up an image in an OCI layout by its ref.name annotation.
func TestOCILayoutHasOneImageIndexAnnotatedWithTheTag(t *testing.T) {
	dir, _ := buildLayout(t, "-module", stubModule(t), "-tag", "latest", "-platform", "linux/amd64")
	root, err := layout.ImageIndexFromPath(dir)
	must(t, err)
	must(t, validate.Index(root))
	manifest, err := root.IndexManifest()
	must(t, err)
	if len(manifest.Manifests) != 1 || !manifest.Manifests[0].MediaType.IsIndex() ||
		manifest.Manifests[0].Annotations["org.opencontainers.image.ref.name"] != "latest" {
		t.Errorf("manifests = %+v, want one index named latest", manifest.Manifests)
	}
}

// The digest depends on the flags and SOURCE_DATE_EPOCH, but not on the source directory or the build time.
func TestImageDigestIsReproducible(t *testing.T) {
	only := []string{"-platform", "linux/amd64", "-module"}
	build := func(module string, args ...string) string {
		dir, _ := buildLayout(t, append(append(only, module), args...)...)
		return digest(t, dir)
	}
	first := build(stubModule(t))
	time.Sleep(1100 * time.Millisecond) // tar timestamps have a resolution of one second
	if second := build(stubModule(t)); second != first {
		t.Errorf("identical builds have different digests: %s and %s", first, second)
	}
	if other := build(stubModule(t), "-revision", "abc"); other == first {
		t.Error("changing -revision did not change the digest")
	}
	t.Setenv("SOURCE_DATE_EPOCH", "1700000000")
	dated := build(stubModule(t))
	if dated == first || dated != build(stubModule(t)) {
		t.Error("SOURCE_DATE_EPOCH must produce a different, reproducible digest")
	}
}

func TestRebuildReplacesLayoutAndRemovesOldBlobs(t *testing.T) {
	module := stubModule(t)
	dir, _ := buildLayout(t, "-module", module, "-platform", "linux/amd64")
	before := digest(t, dir)
	must(t, run(t.Context(), []string{"-out", dir, "-version", "v2", "-ca", fakeCABundle(t), "-module", module, "-platform", "linux/amd64"}, io.Discard))
	if digest(t, dir) == before {
		t.Error("the second build did not replace the layout")
	}
	blobs, err := filepath.Glob(filepath.Join(dir, "blobs", "sha256", "*"))
	must(t, err)
	if len(blobs) != 6 { // index, manifest, configuration, three layers
		t.Errorf("got %d blobs, want 6", len(blobs))
	}
	if _, err := os.Stat(dir + ".part"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the temporary directory was not removed: %v", err)
	}
}

func TestPushUploadsAllPlatformsToRegistry(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	image := strings.TrimPrefix(server.URL, "http://") + "/ci/millrace:v1.2.3"
	dir, _ := buildLayout(t, "-module", stubModule(t))
	var out strings.Builder
	must(t, run(t.Context(), []string{"push", dir, image}, &out))
	if !strings.Contains(out.String(), "/ci/millrace@"+digest(t, dir)) {
		t.Errorf("output = %q, want the pushed image's digest", out.String())
	}

	ref, err := name.ParseReference(image)
	must(t, err)
	index, err := remote.Index(ref)
	must(t, err)
	must(t, validate.Index(index))
	got, err := index.Digest()
	must(t, err)
	if got.String() != digest(t, dir) || len(images(t, index)) != 2 {
		t.Errorf("the registry has %s for %d platforms", got, len(images(t, index)))
	}
}

func TestArchiveHoldsTheImageUnderATagThatFollowsItsContent(t *testing.T) {
	module, file := stubModule(t), filepath.Join(t.TempDir(), "image.tar")
	for want, args := range map[string][]string{"": nil, "GODEBUG=fips140=only": {"-fips140", "only"}} {
		dir, _ := buildLayout(t, append(args, "-module", module, "-platform", "linux/amd64")...)
		var out strings.Builder
		must(t, run(t.Context(), []string{"archive", dir, file, "localhost/demo"}, &out))
		index, err := readLayout(dir)
		must(t, err)
		built, err := images(t, index)["linux/amd64"].Digest()
		must(t, err)
		if out.String() != "localhost/demo:"+built.Hex[:12]+"\n" {
			t.Errorf("printed %q for the image %s", out.String(), built)
		}
		tag, err := name.NewTag(strings.TrimSpace(out.String()))
		must(t, err)
		image, err := tarball.ImageFromPath(file, &tag)
		must(t, err)
		checkFiles(t, image, elf.EM_X86_64)
		config, err := image.ConfigFile()
		must(t, err)
		if got := strings.Join(config.Config.Env, " "); got != want {
			t.Errorf("got the environment %q, want %q", got, want)
		}
	}
	dir, _ := buildLayout(t, "-module", module)
	if err := run(t.Context(), []string{"archive", dir, file, "localhost/demo"}, io.Discard); err == nil || !strings.Contains(err.Error(), "has 2 platforms") {
		t.Errorf("archiving two platforms: got %v", err)
	}
}

func TestInvalidInputFailsWithoutChangingOutputDirectory(t *testing.T) {
	nonLayoutDir := t.TempDir()
	write(t, filepath.Join(nonLayoutDir, "thesis.txt"), "")
	broken := stubModule(t)
	write(t, filepath.Join(broken, "main.go"), "package main\n\nfunc main() { oops() }\n")
	empty := t.TempDir()
	out := filepath.Join(t.TempDir(), "layout")
	ca := fakeCABundle(t)

	for name, c := range map[string]struct {
		want string
		args []string
	}{
		"no arguments":        {"-out and -version are required", nil},
		"unknown flag":        {"-colour", []string{"-colour", "blue"}},
		"stray argument":      {"expected 0 arguments, got 1", []string{"-out", out, "-version", "v1", "extra"}},
		"Windows":             {`"windows/amd64"`, []string{"-out", out, "-version", "v1", "-platform", "windows/amd64"}},
		"no platform":         {`platform ""`, []string{"-out", out, "-version", "v1", "-platform", ""}},
		"unknown FIPS mode":   {"use on or only", []string{"-out", out, "-version", "v1", "-fips140", "1"}},
		"not a layout":        {"exists and is not an OCI layout", []string{"-out", nonLayoutDir, "-version", "v1"}},
		"missing CA bundle":   {"install the package ca-certificates", []string{"-out", out, "-version", "v1", "-ca", "/no/such/file"}},
		"invalid CA bundle":   {"contains no PEM certificate", []string{"-out", out, "-version", "v1", "-ca", filepath.Join(broken, "go.mod")}},
		"compile error":       {"building . for linux/amd64", []string{"-out", out, "-version", "v1", "-ca", ca, "-module", broken}},
		"compiler output":     {"undefined: oops", []string{"-out", out, "-version", "v1", "-ca", ca, "-module", broken}},
		"push without name":   {"expected 2 arguments, got 1", []string{"push", out}},
		"push without layout": {"is not an OCI layout", []string{"push", empty, "localhost:1/x"}},
	} {
		t.Run(name, func(t *testing.T) {
			err := run(context.Background(), c.args, io.Discard)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an error containing %q", err, c.want)
			}
		})
	}
	if _, err := os.Stat(filepath.Join(nonLayoutDir, "thesis.txt")); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(out); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a failed build created the output directory: %v", err)
	}
	t.Setenv("SOURCE_DATE_EPOCH", "yesterday")
	if err := run(t.Context(), []string{"-out", out, "-version", "v1"}, io.Discard); err == nil || !strings.Contains(err.Error(), "SOURCE_DATE_EPOCH") {
		t.Error(err)
	}
}
