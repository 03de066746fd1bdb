package guard

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	authentication "k8s.io/api/authentication/v1"
	authorization "k8s.io/api/authorization/v1"
	authenticationclient "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorizationclient "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"

	"millrace/test/util/require"
)

// fakeAuthServer serves TokenReviews and SubjectAccessReviews for three tokens. The token "reader" may get /debug/key. The token "nobody" has
// no permissions. The token "debugger" is valid only for the audience millrace-debug.
type fakeAuthServer struct {
	down    bool
	reviews []string
}

func (a *fakeAuthServer) RoundTrip(r *http.Request) (*http.Response, error) {
	if a.down {
		return nil, io.ErrUnexpectedEOF
	}
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	var answer any
	switch {
	case strings.HasSuffix(r.URL.Path, "/tokenreviews"):
		answer, err = a.review(body)
	case strings.HasSuffix(r.URL.Path, "/subjectaccessreviews"):
		answer, err = a.access(body)
	default:
		err = fmt.Errorf("unexpected request for %s", r.URL.Path)
	}
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(answer)
	return &http.Response{StatusCode: http.StatusCreated, Header: http.Header{"Content-Type": {"application/json"}},
		Body: io.NopCloser(strings.NewReader(string(text))), Request: r}, err
}

func (a *fakeAuthServer) review(body []byte) (any, error) {
	var review authentication.TokenReview
	err := json.Unmarshal(body, &review)
	a.reviews = append(a.reviews, fmt.Sprintf("whose is %s, for %q?", review.Spec.Token, review.Spec.Audiences))
	ours := slices.Contains(review.Spec.Audiences, Audience)
	switch name := review.Spec.Token; {
	case name == "debugger" && ours, (name == "reader" || name == "nobody") && !ours:
		review.Status = authentication.TokenReviewStatus{Authenticated: true, Audiences: review.Spec.Audiences, User: authentication.UserInfo{
			Username: name, Groups: []string{"people"}, Extra: map[string]authentication.ExtraValue{"scopes": {"all"}},
		}}
	case name == "careless": // Simulate an authenticator that ignores audiences.
		review.Status = authentication.TokenReviewStatus{Authenticated: true, User: authentication.UserInfo{Username: name}}
	}
	return review, err
}

func (a *fakeAuthServer) access(body []byte) (any, error) {
	var review authorization.SubjectAccessReview
	err := json.Unmarshal(body, &review)
	what := review.Spec.NonResourceAttributes
	a.reviews = append(a.reviews, fmt.Sprintf("may %s of %q with %v %s %s?", review.Spec.User, review.Spec.Groups, review.Spec.Extra, what.Verb, what.Path))
	review.Status.Allowed = review.Spec.User != "nobody" && what.Path == "/debug/key" && what.Verb == "get"
	return review, err
}

func guarded(t *testing.T, a *fakeAuthServer) http.Handler {
	t.Helper()
	c := &rest.Config{Host: "https://server", Transport: a, QPS: -1, ContentType: "application/json"}
	tokens, access := authenticationclient.NewForConfigOrDie(c), authorizationclient.NewForConfigOrDie(c)
	return New(tokens.TokenReviews(), access.SubjectAccessReviews()).Wrap(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, "secret")
	}))
}

// get sends a request whose RemoteAddr is peer, with headers given as "Name: value". It returns the response's status and body.
func get(t *testing.T, h http.Handler, peer, url string, headers ...string) string {
	t.Helper()
	r := httptest.NewRequest(http.MethodGet, url, nil)
	r.RemoteAddr = peer
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return fmt.Sprintf("%d %s", w.Code, strings.TrimSpace(w.Body.String()))
}

const remotePeer, localPeer = "10.1.2.3:4711", "127.0.0.1:4711"

func TestUnauthorizedRequestsAreDenied(t *testing.T) {
	h := guarded(t, &fakeAuthServer{})
	for _, c := range []struct {
		url    string
		header string
		want   string
	}{
		{"/debug/key", "X: y", "401 a bearer token is needed, in the header Authorization, or in Millrace-Token when using the API server proxy"},
		{"/debug/key", "Authorization: Basic cmVhZGVyOng=",
			"401 a bearer token is needed, in the header Authorization, or in Millrace-Token when using the API server proxy"},
		{"/debug/key", "Authorization: Bearer stolen", "401 the API server rejected this token"},
		{"/debug/key", "Authorization: Bearer nobody", "403 nobody may not get the nonResourceURL /debug/key"},
		{"/debug/key", "Authorization: Bearer reader", "200 secret"},
		{"/debug/pprof/heap", "Authorization: Bearer reader", "403 reader may not get the nonResourceURL /debug/pprof/heap"},
		// Proxies can read the Millrace-Token header, so tokens in that header must have the debug audience.
		{"/debug/key", "Millrace-Token: reader", "401 the API server rejected this token"},
		{"/debug/key", "Millrace-Token: careless", "401 the API server rejected this token"},
		{"/debug/key", "Millrace-Token: debugger", "200 secret"},
		{"/debug/key", "Authorization: Bearer debugger", "401 the API server rejected this token"},
	} {
		if got := get(t, h, remotePeer, c.url, c.header); got != c.want {
			t.Errorf("%s with %s: %s, want %s", c.url, c.header, got, c.want)
		}
	}
}

func TestAccessReviewIncludesAllUserInfo(t *testing.T) {
	a := &fakeAuthServer{}
	get(t, guarded(t, a), remotePeer, "/debug/key?key=ci/a", "Authorization: Bearer reader")
	want := []string{`whose is reader, for []?`, `may reader of ["people"] with map[scopes:[all]] get /debug/key?`}
	require.Equal(t, a.reviews, want)
}

func TestAuthReviewErrorDeniesTheRequestAndIsNotCached(t *testing.T) {
	a := &fakeAuthServer{down: true}
	h := guarded(t, a)
	if got := get(t, h, remotePeer, "/debug/key", "Authorization: Bearer reader"); !strings.HasPrefix(got, "503 TokenReview failed: ") {
		t.Error(got)
	}
	a.down = false
	if got := get(t, h, remotePeer, "/debug/key", "Authorization: Bearer reader"); got != "200 secret" {
		t.Error(got)
	}
}

func TestLoopbackRequestMustHaveALocalhostHostHeader(t *testing.T) {
	a := &fakeAuthServer{down: true}
	h := guarded(t, a)
	for url, want := range map[string]string{
		"http://localhost:6060/debug/key":    "200 secret",
		"http://127.0.0.1:6060/debug/key":    "200 secret",
		"http://[::1]:6060/debug/key":        "200 secret",
		"http://127.0.0.1/debug/key":         "200 secret",
		"http://evil.example:6060/debug/key": "421 unexpected Host header evil.example: use localhost or 127.0.0.1",
	} {
		if got := get(t, h, localPeer, url); got != want {
			t.Errorf("%s: %s, want %s", url, got, want)
		}
	}
	if got := get(t, h, "[::1]:80", "http://localhost/debug/key"); got != "200 secret" {
		t.Error(got)
	}
	if got := get(t, h, "pipe", "http://localhost/debug/key"); !strings.HasPrefix(got, "401") {
		t.Errorf("a peer without an address: %s", got)
	}
}

func TestDecisionsAreCachedUntilExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &fakeAuthServer{}
		h := guarded(t, a)
		for range 60 { // Simulate the debug page polling every second for a minute.
			get(t, h, remotePeer, "/debug/key", "Authorization: Bearer reader")
			time.Sleep(time.Second)
		}
		if len(a.reviews) != 2*6 {
			t.Errorf("the API server was asked %d times", len(a.reviews))
		}
		a.reviews = nil
		for range 60 {
			get(t, h, remotePeer, "/debug/key", "Authorization: Bearer stolen")
			time.Sleep(time.Second)
		}
		if len(a.reviews) != 30 {
			t.Errorf("for an invalid token, the API server was asked %d times", len(a.reviews))
		}
	})
}

func TestCacheIsBoundedAndHoldsNoTokens(t *testing.T) {
	g := New(nil, nil)
	for i := range 5000 {
		q, _, err := parseRequest(&http.Request{Header: http.Header{"Authorization": {fmt.Sprintf("Bearer token-%d", i)}},
			URL: httptest.NewRequest(http.MethodGet, "/debug/key", nil).URL})
		require.NoError(t, err)
		g.cacheDecision(q, nil)
	}
	if n := len(g.decisions); n > maxCachedDecisions {
		t.Errorf("%d answers", n)
	}
	if strings.Contains(fmt.Sprintf("%+v", g.decisions), "token-4999") {
		t.Error("a token is kept")
	}
}
