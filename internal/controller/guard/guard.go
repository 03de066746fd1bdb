// Package guard authenticates and authorizes HTTP requests with TokenReview and SubjectAccessReview.
// A client needs a bearer token and permission to get the path:
//
//	rules: [{nonResourceURLs: ["/debug/*"], verbs: [get]}]
//
// Requests fail with 503 if the API server is unavailable. Loopback clients need no token, because
// kubectl port-forward is already authorized. Decisions are cached briefly, keyed by the token's hash.
package guard

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	authentication "k8s.io/api/authentication/v1"
	authorization "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
)

// TokenHeader is an alternative to the Authorization header, which the API server's pod proxy
// drops. Its token must be issued for Audience, so that it is useless elsewhere if it leaks.
const TokenHeader = "Millrace-Token"

// Audience is the required audience of a token in TokenHeader.
const Audience = "millrace-debug"

const (
	allowCacheTTL, denyCacheTTL = 10 * time.Second, 2 * time.Second
	maxCachedDecisions          = 1000
	// reviewTimeout limits a request's TokenReview and SubjectAccessReview together.
	reviewTimeout = 10 * time.Second
)

// A Guard is HTTP middleware that is safe for concurrent use. Create it with New.
type Guard struct {
	tokenReviews  authenticationclient.TokenReviewInterface
	accessReviews authorizationclient.SubjectAccessReviewInterface

	mu        sync.Mutex
	decisions map[cacheKey]authDecision
}

type cacheKey struct {
	tokenHash  [sha256.Size]byte
	headerName string
	path       string
}

type authDecision struct {
	err     error
	expires time.Time
}

// New returns a Guard that uses the given review clients.
func New(tokens authenticationclient.TokenReviewInterface, access authorizationclient.SubjectAccessReviewInterface) *Guard {
	return &Guard{tokenReviews: tokens, accessReviews: access, decisions: map[cacheKey]authDecision{}}
}

// A deniedError rejects a request with an HTTP status code.
type deniedError struct {
	statusCode int
	message    string
}

func (r *deniedError) Error() string { return r.message }

// Wrap returns a handler that passes only authorized requests to next.
func (g *Guard) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err := g.authorize(r)
		if err == nil {
			next.ServeHTTP(w, r)
			return
		}
		code := http.StatusServiceUnavailable
		if denied := (*deniedError)(nil); errors.As(err, &denied) {
			code = denied.statusCode
		}
		if code == http.StatusUnauthorized {
			w.Header().Set("WWW-Authenticate", "Bearer")
		}
		http.Error(w, err.Error(), code)
	})
}

func (g *Guard) authorize(r *http.Request) error {
	if isLoopback(r.RemoteAddr) {
		return checkLocalHost(r.Host)
	}
	key, token, err := parseRequest(r)
	if err != nil {
		return err
	}
	if cached, ok := g.cachedDecision(key); ok {
		return cached
	}
	ctx, cancel := context.WithTimeout(r.Context(), reviewTimeout)
	defer cancel()
	err = g.reviewTokenAndAccess(ctx, key, token)
	g.cacheDecision(key, err)
	return err
}

func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return false
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// checkLocalHost prevents DNS rebinding by accepting only localhost or an IP address as the Host.
func checkLocalHost(host string) error {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = host
	}
	if name == "localhost" || net.ParseIP(strings.Trim(name, "[]")) != nil {
		return nil
	}
	return &deniedError{http.StatusMisdirectedRequest, fmt.Sprintf("unexpected Host header %s: use localhost or 127.0.0.1", name)}
}

func parseRequest(r *http.Request) (cacheKey, string, error) {
	header, token := TokenHeader, r.Header.Get(TokenHeader)
	if token == "" {
		header = "Authorization"
		token = bearerToken(r.Header.Get(header))
	}
	if token == "" {
		return cacheKey{}, "", &deniedError{http.StatusUnauthorized,
			"a bearer token is needed, in the header Authorization, or in " + TokenHeader + " when using the API server proxy"}
	}
	return cacheKey{sha256.Sum256([]byte(token)), header, r.URL.Path}, token, nil
}

func bearerToken(header string) string {
	token, ok := strings.CutPrefix(header, "Bearer ")
	if !ok {
		return ""
	}
	return token
}

func (g *Guard) reviewTokenAndAccess(ctx context.Context, key cacheKey, token string) error {
	review := &authentication.TokenReview{Spec: authentication.TokenReviewSpec{Token: token}}
	if key.headerName == TokenHeader {
		review.Spec.Audiences = []string{Audience}
	}
	review, err := g.tokenReviews.Create(ctx, review, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("TokenReview failed: %w", err)
	}
	if !review.Status.Authenticated || key.headerName == TokenHeader && !hasDebugAudience(review.Status.Audiences) {
		return &deniedError{http.StatusUnauthorized, "the API server rejected this token"}
	}
	user := review.Status.User
	access, err := g.accessReviews.Create(ctx, &authorization.SubjectAccessReview{Spec: authorization.SubjectAccessReviewSpec{
		User: user.Username, UID: user.UID, Groups: user.Groups, Extra: convertUserExtra(user.Extra),
		NonResourceAttributes: &authorization.NonResourceAttributes{Path: key.path, Verb: "get"},
	}}, metav1.CreateOptions{})
	if err != nil {
		return fmt.Errorf("check whether %s may get %s: %w", user.Username, key.path, err)
	}
	if !access.Status.Allowed {
		return &deniedError{http.StatusForbidden, fmt.Sprintf("%s may not get the nonResourceURL %s", user.Username, key.path)}
	}
	return nil
}

// hasDebugAudience reports whether a TokenReview confirmed the token for Audience. An authenticator
// that ignores audiences does not confirm it, so its tokens are rejected.
func hasDebugAudience(audiences []string) bool {
	return slices.Contains(audiences, Audience)
}

func convertUserExtra(in map[string]authentication.ExtraValue) map[string]authorization.ExtraValue {
	out := make(map[string]authorization.ExtraValue, len(in))
	for k, v := range in {
		out[k] = authorization.ExtraValue(v)
	}
	return out
}

func (g *Guard) cachedDecision(key cacheKey) (error, bool) { //nolint:revive // The error is the cached value.
	g.mu.Lock()
	defer g.mu.Unlock()
	cached, ok := g.decisions[key]
	return cached.err, ok && time.Now().Before(cached.expires)
}

// cacheDecision caches an approval or a denial. It does not cache an error from the API server.
func (g *Guard) cacheDecision(key cacheKey, err error) {
	ttl := allowCacheTTL
	if err != nil {
		if denied := (*deniedError)(nil); !errors.As(err, &denied) {
			return
		}
		ttl = denyCacheTTL
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.decisions) >= maxCachedDecisions {
		clear(g.decisions)
	}
	g.decisions[key] = authDecision{err, time.Now().Add(ttl)}
}
