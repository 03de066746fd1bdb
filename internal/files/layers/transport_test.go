package layers

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestRequestFailsOnlyIfItStalls(t *testing.T) {
	const header, upload = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n", 10 * time.Minute
	for response, want := range map[string]time.Duration{"": upload + stallTimeout, header + "o": upload + stallTimeout, header + "ok": upload} {
		synctest.Test(t, func(t *testing.T) {
			client, server := net.Pipe()
			defer server.Close()
			body, sink := io.Pipe()
			go func() {
				for range upload / time.Minute {
					time.Sleep(time.Minute)
					_, _ = io.WriteString(sink, strings.Repeat("x", 8<<10))
				}
				_ = sink.Close()
			}()
			go func() {
				if request, err := http.ReadRequest(bufio.NewReader(server)); err == nil {
					_, _ = io.Copy(io.Discard, request.Body)
					_, _ = io.WriteString(server, response)
				}
			}()
			request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, "http://localhost", body)
			must(t, err)
			start := time.Now()
			answer, err := newTransport(func(context.Context, string, string) (net.Conn, error) { return client, nil }, 0).RoundTrip(request)
			if err == nil {
				defer answer.Body.Close()
				_, err = io.ReadAll(answer.Body)
			}
			if got := time.Since(start); got != want || errors.Is(err, os.ErrDeadlineExceeded) != (want != upload) {
				t.Errorf("%q: got %v after %s, want an outcome after %s", response, err, got, want)
			}
		})
	}
}
