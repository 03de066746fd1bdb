package egress

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
)

// A Client sends requests with optional credentials.
type Client struct {
	Transport http.RoundTripper
	// Authorization is the Authorization header to send. It is dropped on a cross-origin redirect.
	Authorization string
}

// Basic returns the Authorization value for a user and password.
func Basic(user, password string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))
}

// ParseURL parses an http or https URL. Its error omits the URL, which may hold credentials.
func ParseURL(raw string) (*url.URL, error) {
	u, err := url.Parse(raw)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, errors.New("must be an http:// or https:// URL")
	}
	return u, nil
}

// SameOrigin reports whether a and b have the same scheme, host and port.
func SameOrigin(a, b *url.URL) bool { return a.Scheme == b.Scheme && strings.EqualFold(a.Host, b.Host) }

// Do sends req and returns the response. Any status other than 200 is an error.
func (c Client) Do(req *http.Request) (*http.Response, error) {
	if c.Authorization != "" {
		req.Header.Set("Authorization", c.Authorization)
	}
	client := http.Client{Transport: c.Transport, CheckRedirect: checkRedirect}
	resp, err := client.Do(req) //nolint:gosec // the Transport restricts the addresses
	switch {
	case err != nil:
		err = Sanitize(err, "HTTP response")
	case resp.StatusCode != http.StatusOK:
		defer resp.Body.Close()
		err = StatusError(resp.StatusCode, resp.Header)
	default:
		return resp, nil
	}
	// Omit the URL's user info and query from the error, because they may hold tokens.
	return nil, fmt.Errorf("%s %s://%.260s%.500s: %w", req.Method, req.URL.Scheme, req.URL.Host, req.URL.EscapedPath(), err)
}

func checkRedirect(req *http.Request, via []*http.Request) error {
	if len(via) > 10 {
		return Errorf("more than 10 redirects")
	}
	req.Header.Del("Referer")
	if !SameOrigin(req.URL, via[0].URL) {
		req.Header.Del("Authorization")
	}
	return nil
}

// Get returns the response body. It fails if the decompressed body exceeds limit bytes.
func (c Client) Get(ctx context.Context, address string, limit int64) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, Errorf("the resolver's params do not form a valid URL")
	}
	resp, err := c.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(Limit(resp.Body, limit, "response"))
	if err != nil {
		return nil, Sanitize(err, "HTTP response")
	}
	return body, nil
}

// GetJSON is like Get, but decodes the body as JSON.
func (c Client) GetJSON(ctx context.Context, address string, limit int64, into any) error {
	body, err := c.Get(ctx, address, limit)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(body, into); err != nil {
		return Sanitize(err, "API response")
	}
	return nil
}

// Limit returns a reader that fails after limit bytes. description names the content in the error.
func Limit(r io.ReadCloser, limit int64, description string) io.ReadCloser {
	return limitedReader{http.MaxBytesReader(nil, r, limit), description}
}

type limitedReader struct {
	io.ReadCloser

	description string
}

func (l limitedReader) Read(p []byte) (int, error) {
	n, err := l.ReadCloser.Read(p)
	if large, ok := errors.AsType[*http.MaxBytesError](err); ok {
		err = TooLarge(l.description, large.Limit)
	}
	return n, err
}

// TooLarge returns an error saying that the described content exceeds limit bytes.
func TooLarge(description string, limit int64) error {
	return Errorf("the %s exceeds the limit of %g MiB", description, float64(limit)/(1<<20))
}
