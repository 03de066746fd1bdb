package egress

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"

	"millrace/internal/network/plainhttp"
)

// A LoginGuard is an http.RoundTripper that sends no login over plain HTTP, except to the hosts that the operator has listed.
// It sees each redirect and token request. A request without a login passes, because it reveals nothing.
type LoginGuard struct {
	Next      http.RoundTripper
	PlainHTTP func() plainhttp.Policy
}

// RoundTrip implements http.RoundTripper.
func (g LoginGuard) RoundTrip(req *http.Request) (*http.Response, error) {
	if req.URL.Scheme != "http" || !carriesLogin(req) || g.PlainHTTP().Lists(req.URL.Host) {
		return g.Next.RoundTrip(req)
	}
	if req.Body != nil {
		_ = req.Body.Close()
	}
	return nil, &Error{
		Message: fmt.Sprintf("%.260s would get a login over plain HTTP; %s", req.URL.Host, g.PlainHTTP().Remedy(req.URL.Host)), cause: ErrPlainHTTP,
	}
}

// ErrPlainHTTP means that a LoginGuard has blocked a request.
var ErrPlainHTTP = errors.New("TLS is required")

var loginParam = regexp.MustCompile(`(?i)(^|&)[^=&]*(token|password|secret)=[^&]`)

func carriesLogin(req *http.Request) bool {
	if req.Context().Value(anonymousKey{}) != nil {
		return false
	}
	isOAuthForm := req.Header.Get("Content-Type") == "application/x-www-form-urlencoded"
	return req.Header.Get("Authorization") != "" || isOAuthForm || loginParam.MatchString(req.URL.RawQuery)
}

type anonymousKey struct{}

// Anonymously returns a context for requests whose only token, if any, is one that a registry hands out without a login.
func Anonymously(ctx context.Context) context.Context {
	return context.WithValue(ctx, anonymousKey{}, true)
}
