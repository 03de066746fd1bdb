package main

import (
	"archive/tar"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing/fstest"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// A layerSpec lists the content of an image layer. All files are owned by root.
type layerSpec struct {
	name     string
	files    fstest.MapFS
	binaries map[string]string // maps a binary's name in the image to the Go package to compile
}

// imageLayers returns the image's layers, least frequently changed first, so nodes can cache them.
func imageLayers(caBundle []byte) []layerSpec {
	dir := &fstest.MapFile{Mode: fs.ModeDir | 0o755}
	return []layerSpec{
		{name: "base", files: fstest.MapFS{
			"etc": dir, "etc/ssl": dir, "etc/ssl/certs": dir,
			"etc/group":  {Mode: 0o444, Data: []byte("root:x:0:\nnonroot:x:65532:\n")},
			"etc/passwd": {Mode: 0o444, Data: []byte("root:x:0:0:root:/:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/:/sbin/nologin\n")},

			"etc/ssl/certs/ca-certificates.crt": {Mode: 0o444, Data: caBundle},
		}},
		{name: "entrypoint", binaries: map[string]string{
			"entrypoint": "./entrypoint", "cel": "./entrypoint/cel", "local": "./entrypoint/local", "transfer": "./entrypoint/transfer",
			"mask": "./entrypoint/mask",
		}},
		{name: "millrace", binaries: map[string]string{"millrace": "."}},
	}
}

// build builds the image for every platform and writes the OCI layout.
func build(ctx context.Context, c buildConfig, out io.Writer) error {
	if err := checkReplaceable(c.outDir); err != nil {
		return err // fail before the slow compile
	}
	bundle, err := readCABundle(c.caBundle)
	if err != nil {
		return err
	}
	index := mutate.IndexMediaType(empty.Index, types.OCIImageIndex)
	for _, p := range c.platforms {
		image, err := emptyImage(c, p)
		if err != nil {
			return err
		}
		for _, spec := range imageLayers(bundle) {
			layer, err := buildLayer(ctx, c, p, spec, out)
			if err != nil {
				return err
			}
			history := v1.History{Created: v1.Time{Time: c.timestamp}, CreatedBy: "millrace/internal/image: " + spec.name}
			if image, err = mutate.Append(image, mutate.Addendum{Layer: layer, History: history}); err != nil {
				return err
			}
		}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: image, Platform: &p})
	}
	if err := writeLayout(c.outDir, c.tag, index); err != nil {
		return fmt.Errorf("writing the OCI layout %s: %w", c.outDir, err)
	}
	digest, err := index.Digest()
	if err != nil {
		return err
	}
	return printRow(out, "digest", digest.String()+"  "+c.tag)
}

// emptyImage returns an OCI image that has Millrace's configuration and no layers.
func emptyImage(c buildConfig, p v1.Platform) (v1.Image, error) {
	labels := map[string]string{
		"org.opencontainers.image.title":    "millrace",
		"org.opencontainers.image.version":  c.version,
		"org.opencontainers.image.licenses": "Apache-2.0",
		"org.opencontainers.image.revision": c.revision,
		"org.opencontainers.image.source":   c.sourceURL,
	}
	maps.DeleteFunc(labels, func(_, value string) bool { return value == "" })
	var env []string
	if c.fips140 != "" {
		env = []string{"GODEBUG=fips140=" + c.fips140}
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	return mutate.ConfigFile(base, &v1.ConfigFile{
		OS: p.OS, Architecture: p.Architecture, Variant: p.Variant,
		Created: v1.Time{Time: c.timestamp},
		RootFS:  v1.RootFS{Type: "layers"},
		// 65532 is distroless's nonroot user. runAsNonRoot requires a numeric user.
		Config: v1.Config{User: "65532:65532", Entrypoint: []string{"/millrace"}, WorkingDir: "/", Env: env, Labels: labels},
	})
}

// buildLayer compiles and archives a layer's content, and prints its size.
func buildLayer(ctx context.Context, c buildConfig, p v1.Platform, spec layerSpec, out io.Writer) (v1.Layer, error) {
	files := fstest.MapFS{}
	maps.Copy(files, spec.files)
	for name, pkg := range spec.binaries {
		binary, err := compile(ctx, c, pkg, p)
		if err != nil {
			return nil, err
		}
		files[name] = &fstest.MapFile{Mode: 0o555, Data: binary}
	}
	size := 0
	for _, f := range files {
		f.ModTime = c.timestamp
		size += len(f.Data)
	}
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	if err := errors.Join(w.AddFS(files), w.Close()); err != nil { // AddFS sorts by name, so the archive is reproducible
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive.Bytes())), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
	if err != nil {
		return nil, err
	}
	compressed, err := layer.Size()
	if err != nil {
		return nil, err
	}
	return layer, printRow(out, p.String(), fmt.Sprintf("%-12s %6.2f MB  %6.2f MB compressed", spec.name, float64(size)/1e6, float64(compressed)/1e6))
}

// compile builds a package as a static, reproducible binary and returns its bytes.
func compile(ctx context.Context, c buildConfig, pkg string, p v1.Platform) ([]byte, error) {
	dir, err := os.MkdirTemp("", "image")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	file := filepath.Join(dir, "program")

	args, ldflags := []string{"build", "-trimpath", "-buildvcs=false", "-o", file}, "-s -w -X main.version="+c.version
	if pkg == "./entrypoint" { // see "Size" in its package documentation
		args, ldflags = append(args, "-gcflags=all=-l"), ldflags+" -funcalign=16"
	}
	cmd := exec.CommandContext(ctx, "go", append(args, "-ldflags", ldflags, pkg)...)
	cmd.Dir = c.moduleDir
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOWORK=off", "GOOS="+p.OS, "GOARCH="+p.Architecture)
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("building %s for %s: %w\n%s", pkg, p.String(), err, output)
	}
	return os.ReadFile(file)
}

// readCABundle reads the CA bundle, which the controller needs to look up image entrypoints.
func readCABundle(bundle string) ([]byte, error) {
	// By default, try the paths of the system's CA bundle on Debian and Alpine, on Fedora, on openSUSE, and on macOS.
	candidates := []string{"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}
	if bundle != "" {
		candidates = []string{bundle}
	}
	for _, file := range candidates {
		content, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && !bytes.Contains(content, []byte("BEGIN CERTIFICATE")) {
			err = fmt.Errorf("%s contains no PEM certificate; pass a CA bundle with -ca", file)
		}
		return content, err
	}
	return nil, fmt.Errorf("no CA certificates in %s: install the package ca-certificates or name a file with -ca", strings.Join(candidates, ", "))
}
