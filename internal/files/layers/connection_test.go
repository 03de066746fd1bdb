package layers

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"millrace/internal/network/plainhttp"
)

// A mockNetwork serves a registry, its token server and its object storage in memory. The fields registry, tokens and storage are their base URLs.
type mockNetwork struct {
	registry, tokens, storage string
	// intercept may handle a request before the mock server sees it.
	intercept func(http.ResponseWriter, *http.Request) (handled bool, _ error)
	login     authn.AuthConfig

	content http.Handler
	mu      sync.Mutex
	reached []string // the servers that got a request
	logins  []string // the servers that got an Authorization header
	log     []string
}

func (n *mockNetwork) RoundTrip(request *http.Request) (*http.Response, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w, r, server := httptest.NewRecorder(), request.Clone(request.Context()), request.URL.Scheme+"://"+request.URL.Host
	if r.Body == nil {
		r.Body = http.NoBody
	}
	if n.reached = append(n.reached, server); r.Header.Get("Authorization") != "" && !slices.Contains(n.logins, server) {
		n.logins = append(n.logins, server)
	}
	if err := n.serve(w, r, server); err != nil {
		return nil, err
	}
	response := w.Result()
	response.Request = request
	return response, nil
}

func (n *mockNetwork) serve(w http.ResponseWriter, r *http.Request, server string) error {
	servers := []string{n.registry, n.tokens, n.storage}
	switch {
	case slices.Contains(servers, server):
	case slices.Contains(servers, "http://"+r.URL.Host):
		return tls.RecordHeaderError{Msg: "first record does not look like a TLS handshake"}
	case slices.Contains(servers, "https://"+r.URL.Host):
		http.Error(w, "Client sent an HTTP request to an HTTPS server.", http.StatusBadRequest)
		return nil
	default:
		return &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	if n.intercept != nil {
		if handled, err := n.intercept(w, r); handled || err != nil {
			return err
		}
	}
	switch {
	case r.URL.Path == "/token":
		_, _ = io.WriteString(w, `{"token": "granted"}`)
	case server == n.storage:
		n.content.ServeHTTP(w, r)
	case n.tokens != "" && r.Header.Get("Authorization") != "Bearer granted":
		w.Header().Set("WWW-Authenticate", `Bearer service="test",realm="`+n.tokens+`/token"`)
		w.WriteHeader(http.StatusUnauthorized)
	case n.tokens == "" && r.Header.Get("Authorization") == "":
		w.Header().Set("WWW-Authenticate", `Basic realm="http://elsewhere.example"`)
		w.WriteHeader(http.StatusUnauthorized)
	case n.storage != "" && strings.Contains(r.URL.Path, "/blobs/sha256:"):
		http.Redirect(w, r, n.storage+r.URL.Path+"?signature=canary", http.StatusTemporaryRedirect)
	default:
		n.content.ServeHTTP(w, r)
	}
	return nil
}

// passFile pushes a file in one task and pulls it in the next.
func (n *mockNetwork) passFile(t *testing.T, policy string) (err error) {
	t.Helper()
	r := newTestRegistry(t)
	n.content, n.registry = r.handler, cmp.Or(n.registry, "https://registry.example:5000")
	var c Connection
	c.PlainHTTP, err = plainhttp.Parse(policy)
	must(t, err)
	repository, err := name.NewRepository(n.registry[strings.Index(n.registry, "//")+2:] + "/ci")
	must(t, err)
	r.Repository, err = c.openThrough(n, repository, func(format string, args ...any) { n.log = append(n.log, fmt.Sprintf(format, args...)) },
		remote.WithAuth(authn.FromConfig(cmp.Or(n.login, authn.AuthConfig{Username: "ci", Password: "canary"}))))
	must(t, err)
	outputs, err := r.task("clone", func(dir string) { must(t, os.WriteFile(dir+"/file", []byte("text"), 0o644)) })
	if err != nil {
		return err
	}
	_, err = r.task("build", func(dir string) {
		if got, _ := os.ReadFile(dir + "/file"); string(got) != "text" {
			t.Errorf("the second task sees %q", got)
		}
	}, outputs...)
	return err
}

func wantError(t *testing.T, err error, want string) {
	t.Helper()
	if text := fmt.Sprint(err); (err == nil) != (want == "") || !strings.Contains(text, want) || strings.Contains(text, "canary") {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestEachServerIsReachedOnlyAsThePolicyAllows(t *testing.T) {
	const secure, private, service = "https://registry.example", "http://10.0.0.1:5000", "http://registry.ci.svc:5000"
	const restricted = "which is a loopback, link-local or cloud metadata address"
	for _, c := range []struct{ policy, registry, tokens, storage, wantErr string }{
		{"10.0.0.1", private, "", "", ""},
		{"none", "https://10.0.0.1:5000", "https://10.0.0.1:5001", "https://10.0.0.2:9000", ""},
		{"10.0.0.1,10.0.0.2,10.0.0.3", private, "http://10.0.0.2", "http://10.0.0.3:9000", ""},
		{"10.0.0.1", private, private, "http://10.0.0.1:9000", ""},
		{"fd00::2", secure, "https://auth.example", "http://[fd00::2]:9000", ""},
		{"127.0.0.1,127.0.0.2", "http://127.0.0.1:5000", "http://127.0.0.1:5001", "http://127.0.0.2:9000", ""},
		{"none", service, "", "", "registry.ci.svc:5000 serves plain HTTP, but TLS is required; serve it with TLS, or allow plain HTTP with this line " +
			`in the ConfigMap config-defaults of Millrace's namespace: workspace-plain-http: "registry.ci.svc:5000"`},
		{"auto", private, "", "", "10.0.0.1:5000 serves plain HTTP, but TLS is required"},
		{"auto", secure, "", "http://10.0.0.2", "refers to http://10.0.0.2, but TLS is required"},
		{"10.0.0.1:5000", private, "", "http://10.0.0.2:9000", `workspace-plain-http: "10.0.0.1:5000,10.0.0.2:9000"`},
		{"none", "https://10.0.0.1", "https://10.0.0.2", "https://storage.example", ""},
		{"none", private, "", "", "10.0.0.1:5000 serves plain HTTP, but TLS is required"},
		{"none", secure, "http://10.0.0.2", "", "refers to http://10.0.0.2, but TLS is required"},
		{"none", secure, "", "http://storage.example", `workspace-plain-http: "storage.example:80"`},
		{"registry.ci.svc:5000", service, service, "", ""},
		{"registry.ci.svc:5000", "https://registry.ci.svc:5000", "", "", ""},
		{"registry.ci.svc:5000", private, "", "", "serves plain HTTP"},
		{"registry.ci.svc:5000", service, "http://registry.ci.svc:5001", "", "refers to http://registry.ci.svc:5001"},
		{"fd00::1", "http://[fd00::1]:5000", "http://[fd00::1]:5001", "", ""},
		{"auth.example,minio:9000", secure, "http://auth.example", "http://minio:9000", ""},
		{"10.0.0.1", private, "", "http://169.254.0.9", restricted},
		{"10.0.0.1,169.254.0.9", private, "http://169.254.0.9", "", restricted},
		{"169.254.0.9", secure, "", "http://[::ffff:169.254.0.9]", restricted},
		{"none", secure, "", "https://[fe80::9]", restricted},
		{"none", secure, "", "https://[fd00:ec2::254]", restricted},
		{"10.0.0.1", private, "", "http://127.0.0.1:9000", restricted},
		{"10.0.0.1", private, "", "http://0xa9fe0009", "correct that URL"},
	} {
		t.Run(strings.Join([]string{c.policy, c.registry, c.tokens, c.storage}, " "), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n, start := &mockNetwork{registry: c.registry, tokens: c.tokens, storage: c.storage}, time.Now()
				wantError(t, n.passFile(t, c.policy), c.wantErr)
				if waited := time.Since(start); waited >= time.Second {
					t.Errorf("it retried for %s", waited)
				}
				if c.wantErr != "" {
					if refused := cmp.Or(c.storage, c.tokens, c.registry); slices.Contains(n.reached, refused) {
						t.Errorf("%s got a request", refused)
					}
					return
				}
				if c.storage != "" && (!slices.Contains(n.reached, c.storage) || slices.Contains(n.logins, c.storage)) {
					t.Errorf("the storage must get requests without a login: %q got a login", n.logins)
				}
			})
		})
	}
}

func TestLoginDoesNotFollowARedirectOfTheTokenServer(t *testing.T) {
	for login, wantErr := range map[authn.AuthConfig]string{{}: "", {IdentityToken: "canary"}: "redirects the login to 10.0.0.3"} {
		n := &mockNetwork{tokens: "https://10.0.0.2", storage: "https://10.0.0.3", login: login}
		n.intercept = func(w http.ResponseWriter, r *http.Request) (bool, error) {
			if r.URL.Host == "10.0.0.2" {
				http.Redirect(w, r, n.storage+"/token", http.StatusTemporaryRedirect)
			}
			return r.URL.Host == "10.0.0.2", nil
		}
		wantError(t, n.passFile(t, "none"), wantErr)
		if slices.Contains(n.logins, n.storage) || wantErr != "" && slices.Contains(n.reached, n.storage) {
			t.Error("the other host got the login")
		}
	}
}

func TestRetryAfterSetsTheDelay(t *testing.T) {
	for header, want := range map[string]string{
		"90": "1m30s", "0": "1s", "86400": "5m0s", "99999999999999999999": "5m0s", "soon": "1s", "-5": "1s",
		"Mon, 02 Jan 2006 15:04:47 GMT": "42s", "Mon, 02 Jan 2006 15:00:00 GMT": "1s",
	} {
		synctest.Test(t, func(t *testing.T) {
			n, start := &mockNetwork{}, time.Now()
			n.intercept = func(w http.ResponseWriter, r *http.Request) (bool, error) {
				if r.Method != http.MethodPatch || len(n.log) > 0 {
					return false, nil
				}
				w.Header().Set("Date", "Mon, 02 Jan 2006 15:04:05 GMT")
				w.Header().Set("Retry-After", header)
				http.Error(w, "slow\ndown", http.StatusTooManyRequests)
				return true, nil
			}
			must(t, n.passFile(t, "10.0.0.1"))
			line := "retrying in " + want + ": registry.example:5000 limits the rate of requests (HTTP 429 Too Many Requests: slow down); " +
				"run fewer tasks at once, or raise the limit of the login"
			if waited := time.Since(start).Truncate(time.Second); waited.String() != want || !slices.Equal(n.log, []string{line}) {
				t.Errorf("%s: waited %s and logged %q, want %q", header, waited, n.log, line)
			}
		})
	}
}

func TestImmutableTagSurvivesALostResponse(t *testing.T) {
	for _, status := range []int{http.StatusBadRequest, http.StatusForbidden, http.StatusConflict, http.StatusPreconditionFailed} {
		synctest.Test(t, func(t *testing.T) {
			n, puts := &mockNetwork{}, map[string]int{}
			n.intercept = func(w http.ResponseWriter, r *http.Request) (bool, error) {
				if r.Method != http.MethodPut || !strings.Contains(r.URL.Path, "/manifests/") {
					return false, nil
				}
				if puts[r.URL.Path]++; puts[r.URL.Path] == 1 {
					n.content.ServeHTTP(w, r)
					return true, io.ErrUnexpectedEOF
				}
				http.Error(w, "the tag is immutable", status)
				return true, nil
			}
			if err := n.passFile(t, "10.0.0.1"); err != nil || len(puts) != 1 || len(n.log) != 1 {
				t.Errorf("%d: got %v after the requests %v and the log %q", status, err, puts, n.log)
			}
		})
	}
}

func TestErrorsNameTheirCauseAndRemedy(t *testing.T) {
	type fault func(http.ResponseWriter) error
	respond := func(status int, body string) fault {
		return func(w http.ResponseWriter) error { http.Error(w, body, status); return nil }
	}
	code := func(status int, code, message string) fault {
		return respond(status, fmt.Sprintf(`{"errors": [{"code": %q, "message": %q}]}`, code, message))
	}
	fail := func(err error) fault { return func(http.ResponseWriter) error { return err } }
	redirect := func(location string) fault {
		return func(w http.ResponseWriter) error {
			w.Header().Set("Location", location)
			w.WriteHeader(http.StatusFound)
			return nil
		}
	}
	const ping, upload, manifest = "GET 10.0.0.1:5000/v2/", "POST 10.0.0.1:5000/v2/ci/blobs", "PUT 10.0.0.1:5000/v2/ci/manifests"
	const read, download, token = "GET 10.0.0.1:5000/v2/ci/manifests", "GET storage.example/", "GET auth.example/"
	for _, c := range []struct {
		request string
		fault   fault
		retried bool
		want    string
	}{
		{ping, fail(&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}), false,
			"the TLS certificate of 10.0.0.1:5000 is not trusted; put its CA in the key cert of the ConfigMap config-registry-cert"},
		{download, fail(&tls.CertificateVerificationError{Err: x509.CertificateInvalidError{Reason: x509.Expired}}), false,
			"the TLS certificate of storage.example is not valid (x509: certificate has expired"},
		{token, fail(&net.DNSError{Name: "auth.example", Err: "no such host"}), true, "the DNS lookup of auth.example failed (no such host); check the name"},
		{ping, fail(&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}), true, "10.0.0.1:5000 refused the connection"},
		{ping, fail(&net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded}), true, "NetworkPolicies"},
		{ping, fail(&net.OpError{Op: "proxyconnect", Err: syscall.ECONNREFUSED}), true, "check HTTPS_PROXY"},
		{download, fail(io.EOF), true, "the connection to storage.example failed (EOF)"},
		{ping, respond(503, "<html>"), true, "10.0.0.1:5000 is unavailable (HTTP 503 Service Unavailable); check its health"},
		{ping, respond(404, ""), false, "does not serve the registry API at /v2/"},
		{token, respond(404, ""), false, "auth.example does not serve the registry API at /token"},
		{token, respond(401, ""), false, "auth.example denied the push to 10.0.0.1:5000/ci (HTTP 401 Unauthorized); list a Secret that can push to"},
		{read, code(403, "DENIED", "no"), false,
			"denied the pull from 10.0.0.1:5000/ci, or has no such repository (HTTP 403 Forbidden: DENIED: no); check that the repository exists, and list a"},
		{upload, fail(io.EOF), true, "closed the connection without a response; check that the repository ci exists"},
		{upload, code(405, "DENIED", "System is currently read-only."), true, "is read-only"},
		{read, code(412, "PROJECTPOLICYVIOLATION", "not scanned"), false, "not scanned); exempt the repository from policies"},
		{read, redirect("?again"), false, "sent more than 10 redirects"},
		{read, redirect("http://storage.example/"), false, "storage.example serves TLS, but the registry refers to it with http://"},
		{download, respond(403, "canary"), false, "storage.example rejected the URL that the registry redirected to (HTTP 403 Forbidden)"},
		{download, respond(404, "canary"), false, `the files of task "clone" are no longer in the registry`},
		{upload, code(404, "NAME_UNKNOWN", "unknown"), false, "has no repository ci (HTTP 404 Not Found: NAME_UNKNOWN: unknown); create the repository"},
		{upload, code(401, "UNAUTHORIZED", "project ci not found"), false, "create the repository or its project"},
		{upload, code(403, "DENIED", "this will exceed the configured upper limit"), false, "has a quota or size limit that prevents the push to"},
		{"PATCH", respond(413, "<html>"), false, "raise the limit of the registry or its proxy"},
		{"PATCH", respond(507, ""), false, "has a quota or size limit"},
		{"PATCH", code(404, "BLOB_UPLOAD_UNKNOWN", "unknown"), true, "lost the upload"},
		{manifest, code(400, "MANIFEST_BLOB_UNKNOWN", "unknown"), false, "no longer has the files of an earlier task"},
		{manifest, respond(412, "immutable"), false, "rejected the push to 10.0.0.1:5000/ci (HTTP 412 Precondition Failed: immutable)"},
	} {
		t.Run(c.want, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &mockNetwork{registry: "https://10.0.0.1:5000", tokens: "https://auth.example", storage: "https://storage.example"}
				n.intercept = func(w http.ResponseWriter, r *http.Request) (bool, error) {
					if !strings.HasPrefix(r.Method+" "+r.URL.Host+r.URL.Path, c.request) {
						return false, nil
					}
					return true, c.fault(w)
				}
				wantError(t, n.passFile(t, "10.0.0.1,storage.example"), c.want)
				if retries := strings.Count(strings.Join(n.log, "\n"), "retrying in "); retries != map[bool]int{true: attempts - 1}[c.retried] {
					t.Errorf("got the log %q, want retries: %t", n.log, c.retried)
				}
			})
		})
	}
}

// The client probes a registry over both HTTPS and HTTP. Here the HTTPS probe always fails, which must not make a brief outage look permanent.
func TestOutageOfAPlainHTTPRegistryIsRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &mockNetwork{registry: "http://10.0.0.1:5000"}
		n.intercept = func(http.ResponseWriter, *http.Request) (bool, error) {
			return false, map[bool]error{true: syscall.ECONNRESET}[len(n.log) == 0]
		}
		if err := n.passFile(t, "10.0.0.1"); err != nil || !strings.HasPrefix(n.log[0], "retrying in 1s: the connection to 10.0.0.1:5000 failed") {
			t.Errorf("got %v and the log %q", err, n.log)
		}
	})
}
