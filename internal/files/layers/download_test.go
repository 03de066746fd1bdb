package layers

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// A blobServer serves one blob. Its function answers the nth request for the blob, counted from 0.
type blobServer struct {
	respond  func(n int, request *http.Request) (*http.Response, error)
	requests int
}

func (s *blobServer) RoundTrip(request *http.Request) (response *http.Response, err error) {
	if response = httptest.NewRecorder().Result(); request.URL.Path != pingPath {
		s.requests++
		if response, err = s.respond(s.requests-1, request); err != nil {
			return nil, err
		}
	}
	response.Request = request
	return response, nil
}

func TestCacheLayerIsRetriedAndResumedWithinLimits(t *testing.T) {
	content := make([]byte, 1000)
	_, _ = rand.Read(content)
	digest, size, err := v1.SHA256(bytes.NewReader(content))
	must(t, err)
	type responder = func(n int, request *http.Request) (*http.Response, error)
	// serve breaks the connection after limit bytes.
	serve := func(content []byte, limit int64) responder {
		return func(_ int, request *http.Request) (*http.Response, error) {
			w := httptest.NewRecorder()
			http.ServeContent(w, request, "", time.Time{}, bytes.NewReader(content))
			response := w.Result()
			if int64(w.Body.Len()) > limit {
				response.Body = io.NopCloser(io.MultiReader(io.LimitReader(response.Body, limit), iotest.ErrReader(io.ErrUnexpectedEOF)))
			}
			return response, nil
		}
	}
	status := func(code int, retryAfter string) responder {
		return func(int, *http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: code, Header: http.Header{"Retry-After": {retryAfter}}, Body: http.NoBody}, nil
		}
	}
	fail := func(err error) responder { return func(int, *http.Request) (*http.Response, error) { return nil, err } }
	ignoreRange := func(respond responder) responder {
		return func(n int, request *http.Request) (*http.Response, error) {
			return respond(n, &http.Request{Method: request.Method})
		}
	}
	whole, half := serve(content, size), serve(content, size/2)
	for _, c := range []struct {
		name      string
		responses []responder // the last one repeats
		want      string
		seconds   int
	}{
		{"Retry-After", []responder{status(429, "12"), whole}, "", 12},
		{"Retry-After beyond the limit", []responder{status(429, "60")}, "limits the rate", 0},
		{"lasting rate limit", []responder{status(429, "")}, "limits the rate", 15},
		{"two server errors", []responder{status(500, ""), status(503, ""), whole}, "", 3},
		{"lasting outage", []responder{fail(syscall.ECONNREFUSED)}, "refused the connection", 3},
		{"every connection breaks", []responder{serve(content, 100)}, "", 9},
		{"rate limit after a break", []responder{half, status(429, "5"), whole}, "", 6},
		{"range ignored", []responder{half, ignoreRange(whole)}, "", 1},
		{"range rejected", []responder{half, status(416, ""), whole}, "", 1},
		{"no progress", []responder{ignoreRange(half)}, "the connection to", 3},
		{"hang-ups after a break", []responder{half, fail(io.EOF)}, "the connection to", 3},
		{"other bytes after a break", []responder{half, serve(make([]byte, size), size)}, "damaged", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				server := &blobServer{respond: func(n int, request *http.Request) (*http.Response, error) {
					return c.responses[min(n, len(c.responses)-1)](n, request)
				}}
				repository, err := name.NewRepository("registry.example/ci")
				must(t, err)
				r, err := Connection{}.openThrough(server, repository, func(string, ...any) {})
				must(t, err)
				var got bytes.Buffer
				start := time.Now()
				err = r.Impatient().fetchLayer(t.Context(), v1.Descriptor{Digest: digest, Size: size}, func(blob io.Reader) error {
					_, err := got.ReadFrom(blob)
					return err
				})
				if waited := time.Since(start); !strings.Contains(fmt.Sprint(err), c.want) || waited.Seconds() != float64(c.seconds) {
					t.Errorf("got %v after %s, want %q after %d seconds", err, waited, c.want, c.seconds)
				}
				if c.want == "" && (err != nil || !bytes.Equal(got.Bytes(), content)) {
					t.Errorf("got %d bytes and %v, want the layer", got.Len(), err)
				}
				if keepsCache := errors.As(err, new(UnavailableError)); keepsCache != (c.want != "" && c.want != "damaged") {
					t.Errorf("%v: the stored cache is kept: %t", err, keepsCache)
				}
			})
		})
	}
}
