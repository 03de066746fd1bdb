package layers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// A download is the body of a layer's response. If the connection breaks, it requests the rest of the layer.
//
// go-containerregistry cannot request a range. A download therefore travels in the request's context to the guard transport, which
// calls roundTrip. The library still logs in and checks the redirects for each request, and verifies the digest of the joined bodies.
type download struct {
	layer v1.Descriptor
	retry func(try func() error) error
	get   func() (io.ReadCloser, error) // requests the layer through the library

	body     io.ReadCloser // nil after the connection has broken
	offset   int64         // the number of bytes that Read has returned
	repeated int64         // how many of those are at the start of body, because the server has ignored the range
	resuming bool
}

type downloadKey struct{}

// openLayer requests a layer, within a call of retry. The result verifies the digest when it reaches EOF.
func (r *Repository) openLayer(ctx context.Context, descriptor v1.Descriptor) (io.ReadCloser, error) {
	d := &download{layer: descriptor, retry: func(try func() error) error { return r.retry(ctx, try) }}
	d.get = func() (io.ReadCloser, error) {
		layer, err := r.puller.Layer(context.WithValue(ctx, downloadKey{}, d), r.name.Digest(descriptor.Digest.String()))
		if err != nil {
			return nil, err
		}
		return layer.Compressed()
	}
	return d.get()
}

// downloadOf returns the download whose layer a request asks for, or nil. The requests of a login have the same context.
func downloadOf(request *http.Request) *download {
	d, _ := request.Context().Value(downloadKey{}).(*download)
	if first, _ := beforeRedirects(request); d == nil || !strings.HasSuffix(first.URL.Path, "/blobs/"+d.layer.Digest.String()) {
		return nil
	}
	return d
}

// roundTrip sends a request for the layer, and takes over the body of a successful response.
func (d *download) roundTrip(next http.RoundTripper, request *http.Request) (*http.Response, error) {
	ranged := request
	if d.offset > 0 {
		ranged = request.Clone(request.Context())
		ranged.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", d.offset, d.layer.Size-1))
	}
	response, err := next.RoundTrip(ranged)
	if err != nil {
		return nil, err
	}
	d.repeated = d.offset
	switch status := response.StatusCode; {
	case status == http.StatusPartialContent && strings.HasPrefix(response.Header.Get("Content-Range"), fmt.Sprintf("bytes %d-", d.offset)):
		response.StatusCode, d.repeated = http.StatusOK, 0
	case status == http.StatusPartialContent, status == http.StatusRequestedRangeNotSatisfiable: // support for ranges is optional
		_ = response.Body.Close()
		if response, err = next.RoundTrip(request); err != nil {
			return nil, err
		}
	}
	if response.StatusCode == http.StatusOK {
		d.body, response.Body = response.Body, d
		if d.resuming { // the caller already reads from d
			response.Body = http.NoBody
		}
	}
	return response, nil
}

// Read starts counting its attempts again whenever it has made progress.
func (d *download) Read(p []byte) (n int, end error) {
	err := d.retry(func() (err error) {
		if d.body == nil {
			if err := d.resume(); err != nil {
				_ = d.Close()
				return err
			}
		}
		if n, err = d.body.Read(p); errors.Is(err, io.EOF) {
			end = io.EOF
		} else if err != nil && n == 0 { // after some bytes, the next read repeats the error
			_ = d.Close()
			return err
		}
		return nil
	})
	if d.offset += int64(n); err != nil {
		return n, permanentError{err} // a caller that retries must not multiply the attempts
	}
	return n, end
}

// resume requests the rest of the layer. The response reaches d.body through roundTrip, so get returns an empty body.
func (d *download) resume() error {
	d.resuming = true
	empty, err := d.get()
	if err != nil {
		return err
	}
	_ = empty.Close()
	if _, err = io.CopyN(io.Discard, d.body, d.repeated); errors.Is(err, io.EOF) {
		return io.ErrUnexpectedEOF
	}
	return err
}

func (d *download) Close() error {
	body := d.body
	if d.body = nil; body == nil {
		return nil
	}
	return body.Close()
}
