package layers

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"

	"millrace/internal/network/plainhttp"
)

// serveBlob answers the ping, and lets respond answer any other request.
func serveBlob(conn net.Conn, respond func(io.Writer)) {
	defer conn.Close()
	for requests := bufio.NewReader(conn); ; {
		if first, err := requests.Peek(1); err != nil || first[0] != 'G' { // a TLS handshake
			return
		}
		request, err := http.ReadRequest(requests)
		switch {
		case err != nil:
			return
		case request.URL.Path == pingPath:
			_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
		default:
			respond(conn)
		}
	}
}

func TestCacheDownloadEndsWhenItStopsMakingProgress(t *testing.T) {
	const size, silence = 10 << 20, 15 * time.Second
	content := strings.Repeat("x", size)
	digest, _, err := v1.SHA256(strings.NewReader(content))
	must(t, err)
	send := func(chunk int) func(io.Writer) {
		return func(w io.Writer) {
			_, err := fmt.Fprintf(w, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n", size)
			for sent := 0; err == nil && chunk > 0 && sent < size; sent += chunk {
				time.Sleep(time.Second)
				_, err = io.WriteString(w, content[:chunk])
			}
		}
	}
	for _, c := range []struct {
		respond func(io.Writer)
		want    string
		after   time.Duration
	}{
		{func(io.Writer) {}, "was silent for 15s", silence},
		{send(0), "was silent for 15s", silence},
		{send(1), "slower than 100 KiB/s", slowGrace + time.Second},
		{send(128 << 10), "<nil>", 80 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			next := newTransport(func(context.Context, string, string) (net.Conn, error) {
				client, server := net.Pipe()
				go serveBlob(server, c.respond)
				return client, nil
			}, silence)
			repository, err := name.NewRepository("localhost:1/caches")
			must(t, err)
			policy, err := plainhttp.Parse("localhost:1")
			must(t, err)
			r, err := Connection{PlainHTTP: policy}.openThrough(next, repository, func(string, ...any) {})
			must(t, err)
			start := time.Now()
			must(t, r.retry(t.Context(), func() error { return nil })) // creates the client
			err = r.fetchLayer(t.Context(), v1.Descriptor{Digest: digest, Size: size}, func(io.Reader) error { return nil })
			got := time.Since(start).Truncate(time.Second)
			if !strings.Contains(fmt.Sprint(err), c.want) || got != c.after || err != nil && !errors.As(err, new(UnavailableError)) {
				t.Errorf("got %v after %s, want %q after %s", err, got, c.want, c.after)
			}
			if _, err := r.getCacheManifest(t.Context(), digest.String()); c.after == silence && time.Since(start) > silence+time.Second {
				t.Errorf("the next request to a silent registry waited again: %v", err)
			}
			next.CloseIdleConnections()
			time.Sleep(time.Hour) // lets the servers end
		})
	}
}
