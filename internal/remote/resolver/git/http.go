package git

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strings"

	"millrace/internal/network/egress"
)

// userAgent starts with "git/" because some git hosts route requests by that prefix.
const userAgent = "git/millrace"

// HTTP is a repository that is served over smart HTTP.
type HTTP struct {
	Transport http.RoundTripper
	URL       *url.URL
	Token     string // the access token, if any
}

func (h HTTP) client() egress.Client {
	client := egress.Client{Transport: h.Transport}
	if h.Token != "" {
		client.Authorization = egress.Basic("git", h.Token)
	}
	return client
}

func (h HTTP) secrets() []string {
	password, set := h.URL.User.Password()
	if !set {
		password = h.URL.User.Username() // in https://TOKEN@host, the user name is the secret
	}
	return []string{strings.TrimPrefix(h.client().Authorization, "Basic "), h.Token, password}
}

func (h HTTP) connect(ctx context.Context) (connection, error) {
	refs := h.URL.JoinPath("info", "refs")
	refs.RawQuery = "service=git-upload-pack"
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, refs.String(), nil)
	if err != nil {
		return nil, egress.Sanitize(err, "URL")
	}
	req.Header.Set("User-Agent", userAgent)
	req.Header.Set("Git-Protocol", requestV2)
	c := &httpConnection{client: h.client()}
	resp, err := c.client.Do(req) //nolint:bodyclose // closing the httpConnection closes the body
	if err != nil {
		return nil, err
	}
	c.ReadCloser = resp.Body
	c.uploadPackURL = resp.Request.URL.JoinPath("../../git-upload-pack") // resp.Request.URL is the URL after redirects
	c.uploadPackURL.RawQuery, c.uploadPackURL.User = "", h.URL.User
	if !egress.SameOrigin(c.uploadPackURL, h.URL) {
		c.client.Authorization, c.uploadPackURL.User = "", nil
	}
	return c, nil
}

type httpConnection struct {
	io.ReadCloser // the body of the last response

	client        egress.Client
	uploadPackURL *url.URL
}

func (c *httpConnection) send(ctx context.Context, request string) error {
	_ = c.Close()
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, c.uploadPackURL.String(), strings.NewReader(request))
	if err != nil {
		return egress.Sanitize(err, "URL")
	}
	req.Header.Set("User-Agent", userAgent)
	req.Header.Set("Git-Protocol", requestV2)
	req.Header.Set("Content-Type", "application/x-git-upload-pack-request")
	req.Header.Set("Accept", "application/x-git-upload-pack-result")
	resp, err := c.client.Do(req) //nolint:bodyclose // closing the httpConnection closes the body
	if err == nil {
		c.ReadCloser = resp.Body
	}
	return err
}
