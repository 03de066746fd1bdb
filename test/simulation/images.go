package simulation

import (
	"fmt"
	"net/http"
	"os"
	"path"
	"strconv"
	"strings"
	"time"
)

// imageRegistry answers the controller's lookups of image digests. It rejects every other request,
// because only the simulated pods can reach workspace files.
type imageRegistry struct{ w *World }

func (r imageRegistry) RoundTrip(req *http.Request) (*http.Response, error) {
	resp := &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: http.NoBody, Request: req}
	repository, _, isManifest := strings.Cut(req.URL.Path, "/manifests/")
	switch {
	case req.URL.Path == "/v2/":
	case isManifest && req.Method == http.MethodHead:
		resp.Header.Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
		r.w.record(func(f *Facts) {
			resp.Header.Set("Docker-Content-Digest", fmt.Sprintf("sha256:%064d", len(f.imagePushes[path.Base(repository)])))
		})
	default:
		return nil, os.ErrPermission
	}
	return resp, nil
}

// pushImage moves the tag of registry.example.com/NAME to a new image, whose digest is the number of pushes so far.
func (w *World) pushImage(name string) {
	w.notef("the image %s is pushed", name)
	w.record(func(f *Facts) { f.imagePushes[name] = append(f.imagePushes[name], time.Now()) })
}

// parseImage returns an image's NAME, and the number of the push that its digest stands for. That number is -1 for a tag.
func parseImage(image string) (name string, push int) {
	image, digest, _ := strings.Cut(image, "@sha256:")
	push, err := strconv.Atoi(digest)
	if err != nil {
		push = -1
	}
	return path.Base(image), push
}
