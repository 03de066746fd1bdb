package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// nonrootUID is the UID of distroless's nonroot user. runAsNonRoot requires a numeric user.
const nonrootUID = 65532

//nolint:gosec // the content of /etc/passwd, which holds no password
const etcPasswd = `root:x:0:0:root:/:/sbin/nologin
nonroot:x:65532:65532:nonroot:/:/sbin/nologin
`

const etcGroup = `root:x:0:
nonroot:x:65532:
`

// systemCABundles are the CA bundle paths of Debian and Alpine, Fedora, and openSUSE.
var systemCABundles = []string{ //nolint:gochecknoglobals // read-only
	"/etc/ssl/certs/ca-certificates.crt",
	"/etc/pki/tls/certs/ca-bundle.crt",
	"/etc/ssl/ca-bundle.pem",
}

// readCABundle reads the CA bundle, which the controller needs to look up image entrypoints.
func readCABundle(bundle string) ([]byte, error) {
	candidates := systemCABundles
	if bundle != "" {
		candidates = []string{bundle}
	}
	for _, file := range candidates {
		content, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && !bytes.Contains(content, []byte("BEGIN CERTIFICATE")) {
			err = fmt.Errorf("%s holds no certificate", file)
		}
		return content, err
	}
	return nil, fmt.Errorf("no CA certificates in %s: install the package ca-certificates or name a file with -ca", strings.Join(candidates, ", "))
}

// A layerFile is a regular file in a layer. It is owned by root.
type layerFile struct {
	name    string // an absolute path
	mode    int64
	content []byte
}

// buildLayer archives files and their parent directories in a reproducible order.
func buildLayer(modTime time.Time, files ...layerFile) (v1.Layer, error) {
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	slices.SortFunc(files, func(a, b layerFile) int { return strings.Compare(a.name, b.name) })
	created := map[string]bool{"/": true}
	for _, f := range files {
		if err := writeParentDirs(w, modTime, path.Dir(f.name), created); err != nil {
			return nil, err
		}
		h := tar.Header{Typeflag: tar.TypeReg, Name: f.name[1:], Mode: f.mode, Size: int64(len(f.content)), ModTime: modTime}
		if err := w.WriteHeader(&h); err != nil {
			return nil, err
		}
		if _, err := w.Write(f.content); err != nil {
			return nil, err
		}
	}
	if err := w.Close(); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
}

func writeParentDirs(w *tar.Writer, modTime time.Time, dir string, created map[string]bool) error {
	if created[dir] {
		return nil
	}
	if err := writeParentDirs(w, modTime, path.Dir(dir), created); err != nil {
		return err
	}
	created[dir] = true
	return w.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir[1:] + "/", Mode: 0o755, ModTime: modTime})
}
