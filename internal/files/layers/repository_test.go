package layers

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"millrace/test/util/filetest"
)

func TestRegistryFaults(t *testing.T) {
	type fault func(*http.Response)
	status := func(code int) fault {
		return func(r *http.Response) { r.StatusCode, r.Body = code, http.NoBody }
	}
	body := func(change func([]byte) io.Reader) fault {
		return func(r *http.Response) {
			content, _ := io.ReadAll(r.Body)
			r.Body, r.ContentLength = io.NopCloser(change(content)), -1
		}
	}
	broken := body(func(b []byte) io.Reader {
		return io.MultiReader(bytes.NewReader(b[:len(b)/2]), iotest.ErrReader(syscall.ECONNRESET))
	})
	replaced := body(func([]byte) io.Reader { return bytes.NewReader(filetest.Stream(t, "stray")) })
	endless := body(func(b []byte) io.Reader { return io.MultiReader(bytes.NewReader(b), rand.Reader) })
	for _, c := range []struct {
		name, request string
		fault         fault
		times         int
		wantErr       string
		wantWait      time.Duration
	}{
		{"brief outage", "GET /v2/ci/manifests", status(503), 3, "", 7 * time.Second},
		{"broken download", "GET /v2/ci/blobs", broken, 1, "", time.Second},
		{"failed upload", "PUT /v2/ci/manifests", status(500), 2, "", 3 * time.Second},
		{"rate limit", "POST /v2/ci/blobs", status(429), 1, "", time.Second},
		{"lasting outage", "PUT /v2/ci/manifests", status(503), 99, "503", 63 * time.Second},
		{"missing layer", "GET /v2/ci/blobs", status(404), 99, `the files of task "clone" are no longer in the registry`, 0},
		{"missing manifest", "GET /v2/ci/manifests", status(404), 99, "the files of an earlier task are no longer in the registry", 0},
		{"no permission", "POST /v2/ci/blobs", status(403), 99, "list a Secret that can push to registry.example/ci", 0},
		{"replaced layer", "GET /v2/ci/blobs", replaced, 99, "error verifying", 63 * time.Second},
		{"layer replaced once", "GET /v2/ci/blobs", replaced, 1, "", time.Second},
		{"endless layer", "GET /v2/ci/blobs", endless, 99, "does not have its size", 63 * time.Second},
		{"replaced manifest", "GET /v2/ci/manifests", body(func([]byte) io.Reader { return strings.NewReader("{}") }), 99, "does not match", 63 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newTestRegistry(t)
				inputs, start := r.write("clone", "file", "text"), time.Now()
				r.tamper = func(request string, response *http.Response) {
					if strings.HasPrefix(request, c.request) && c.times > 0 {
						c.times--
						c.fault(response)
					}
				}
				_, err := r.task("build", func(dir string) {
					if got, _ := os.ReadFile(dir + "/file"); string(got) != "text" || len(filetest.Describe(t, dir, false)) != 1 {
						t.Errorf("the steps ran with %q", filetest.Describe(t, dir, false))
					}
					must(t, os.WriteFile(dir+"/out", nil, 0o644))
				}, inputs...)
				if waited := time.Since(start).Truncate(time.Second); (err == nil) != (c.wantErr == "") || !strings.Contains(fmt.Sprint(err), c.wantErr) ||
					waited != c.wantWait {
					t.Errorf("got %v after %s, want %q after %s", err, waited, c.wantErr, c.wantWait)
				}
			})
		})
	}
}
