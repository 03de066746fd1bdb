package main

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// errNotFound means that the store has no such name or digest.
var errNotFound = errors.New("not found")

// registry serves pulls from a store.
type registry struct {
	store store
	// slowPull is how long the pull of a name that contains "slow-pull" is delayed.
	slowPull time.Duration
	// tlsAddress is where every CONNECT request leads, whichever host it names.
	tlsAddress string
}

// ServeHTTP handles GET and HEAD of /v2/, /v2/<name>/manifests/<tag or digest>
// and /v2/<name>/blobs/<digest>.
func (r registry) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if req.Method == http.MethodConnect && r.tlsAddress != "" {
		tunnel(w, req, r.tlsAddress)
		return
	}
	if req.Method != http.MethodGet && req.Method != http.MethodHead {
		writeError(w, http.StatusMethodNotAllowed, "UNSUPPORTED")
		return
	}
	rest, ok := strings.CutPrefix(req.URL.Path, "/v2/")
	if !ok {
		writeError(w, http.StatusNotFound, "NAME_UNKNOWN")
		return
	}
	var err error
	if rest == "" {
		return // status 200 tells the client that no login is required
	} else if repository, reference, ok := strings.CutLast(rest, "/manifests/"); ok {
		err = r.manifest(w, req, repository, reference)
	} else if _, digest, ok := strings.CutLast(rest, "/blobs/"); ok {
		err = r.blob(w, req, digest)
	} else {
		err = errNotFound
	}
	if errors.Is(err, errNotFound) || errors.Is(err, fs.ErrNotExist) {
		writeError(w, http.StatusNotFound, "MANIFEST_UNKNOWN")
	} else if err != nil {
		log.Printf("imgserver: %q %q: %q", req.Method, req.URL, err) //nolint:gosec // %q escapes the values, which prevents log injection
		writeError(w, http.StatusInternalServerError, "UNKNOWN")
	}
}

// writeError writes an error response in the format of the OCI distribution specification.
func writeError(w http.ResponseWriter, status int, code string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, `{"errors":[{"code":"`+code+`"}]}`)
}

func (r registry) manifest(w http.ResponseWriter, req *http.Request, repository, reference string) error {
	if host := originalRegistry(req); host != "" {
		repository = host + "/" + repository
	}
	digest, err := v1.NewHash(reference)
	// A pull is delayed once: containerd and Docker start it with a HEAD request, and other clients with a GET request for the tag.
	client, _, _ := strings.Cut(req.UserAgent(), "/")
	startsPull := req.Method == http.MethodGet && err != nil || req.Method == http.MethodHead && (client == "containerd" || client == "docker")
	if startsPull && strings.Contains(repository, "slow-pull") {
		select {
		case <-time.After(r.slowPull):
		case <-req.Context().Done():
			return nil
		}
	}
	if err != nil {
		if digest, err = r.resolve(repository, reference); err != nil {
			return err
		}
	}
	f, err := r.store.open(digest)
	if err != nil {
		return err
	}
	defer f.Close()
	mediaType, err := mediaTypeOf(f)
	if err != nil {
		return err
	}
	return send(w, req, f, digest, mediaType)
}

// originalRegistry returns the registry that a runtime means to pull from, or "" for a direct request.
func originalRegistry(req *http.Request) string {
	switch {
	case req.TLS == nil:
		return req.URL.Query().Get("ns") // containerd sends this to a mirror
	case req.Host == "registry-1.docker.io":
		return "docker.io"
	}
	return req.Host
}

func (r registry) blob(w http.ResponseWriter, req *http.Request, reference string) error {
	digest, err := v1.NewHash(reference)
	if err != nil {
		return errNotFound
	}
	f, err := r.store.open(digest)
	if err != nil {
		return err
	}
	defer f.Close()
	return send(w, req, f, digest, "application/octet-stream")
}

// resolve returns the digest of the image loaded under the tag, or else of a built-in image.
func (r registry) resolve(repository, tag string) (v1.Hash, error) {
	for _, candidate := range []string{repository + ":" + tag, fallback(repository)} {
		if candidate == "" {
			break
		}
		ref, err := name.NewTag(candidate)
		if err != nil {
			return v1.Hash{}, errNotFound
		}
		d, ok, err := r.store.find(ref)
		if err != nil || ok {
			return d.Digest, err
		}
	}
	return v1.Hash{}, errNotFound
}

func fallback(repository string) string {
	switch {
	case strings.Contains(repository, "no-such"):
		return ""
	case path.Base(repository) == "pause":
		return pauseName
	}
	return baseName
}

// mediaTypeOf returns a manifest's media type for the Content-Type header.
// An older index has no mediaType field, and is recognized by its list of manifests.
func mediaTypeOf(manifest io.ReadSeeker) (types.MediaType, error) {
	var head struct {
		MediaType types.MediaType   `json:"mediaType"`
		Manifests []json.RawMessage `json:"manifests"`
	}
	if err := json.NewDecoder(manifest).Decode(&head); err != nil {
		return "", err
	}
	if _, err := manifest.Seek(0, io.SeekStart); err != nil {
		return "", err
	}
	switch {
	case head.MediaType != "":
		return head.MediaType, nil
	case head.Manifests != nil:
		return types.OCIImageIndex, nil
	}
	return types.OCIManifestSchema1, nil
}

func send(w http.ResponseWriter, req *http.Request, data io.ReadSeeker, digest v1.Hash, mediaType types.MediaType) error {
	w.Header().Set("Content-Type", string(mediaType))
	w.Header().Set("Docker-Content-Digest", digest.String())
	w.Header().Set("ETag", `"`+digest.String()+`"`)
	http.ServeContent(w, req, "", time.Time{}, data) // supports range requests, so an interrupted pull can resume
	return nil
}
