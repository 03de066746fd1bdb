// Package hostedregistry imitates the limits and errors of hosted OCI registries, in a proxy in front of an in-memory registry.
//
// With every profile, the proxy validates manifests, and fails the test if a client deletes something, lists tags, or sends its
// login to the object storage. Hosted registries differ most in the first two, so Millrace does neither.
package hostedregistry

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
)

// The login that the registry accepts, and the path of its repository.
const (
	User     = "ci"
	Password = "canary"
	Path     = "ci/files"
)

// A Request is a kind of request to the repository.
type Request string

// The kinds of request. Any matches all but Login.
const (
	Any          Request = "*"
	Login        Request = "login" // to the token server, or to /v2/ if there is none
	GetManifest  Request = "GET manifests"
	PutManifest  Request = "PUT manifests"
	GetBlob      Request = "GET blobs"
	StartUpload  Request = "POST blobs"
	SendUpload   Request = "PATCH blobs"
	FinishUpload Request = "PUT blobs"
)

// An event is something that happens once, at the next request of a kind.
type event struct {
	request Request
	reply   *Reply
	expire  bool // all tokens and signed URLs expire before the request
	drop    bool // the registry handles the request, and the connection breaks halfway through the response
}

// A Registry is a running proxy with one repository.
type Registry struct {
	Host string

	tb      testing.TB
	profile Profile
	storage string // the URL of the object storage

	mu         sync.Mutex // held during each request
	content    http.Handler
	state      State
	events     []event
	generation int             // of the valid tokens and signed URLs
	patched    map[string]bool // the uploads that have a chunk
}

// Start starts a registry on the loopback interface, without TLS.
func Start(tb testing.TB, profile Profile) *Registry {
	tb.Helper()
	r := &Registry{tb: tb, profile: profile, content: newContent(), patched: map[string]bool{}}
	front, storage := httptest.NewUnstartedServer(r.locked(r.serve)), httptest.NewServer(r.locked(r.serveStorage))
	r.Host, r.storage = front.Listener.Addr().String(), storage.URL
	front.Config.SetKeepAlivesEnabled(false) // otherwise net/http would repeat a request whose connection broke, and hide that from the client
	front.Start()
	tb.Cleanup(func() {
		front.Close()
		storage.Close()
		for _, e := range r.events {
			tb.Errorf("the client never sent the request %q", e.request)
		}
	})
	return r
}

func newContent() http.Handler { return registry.New(registry.Logger(log.New(io.Discard, "", 0))) }

func (r *Registry) locked(serve http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, request *http.Request) {
		body, err := io.ReadAll(request.Body) // as a buffering proxy does, so that an early reply cannot reset the connection
		if err != nil {
			return
		}
		request.Body = io.NopCloser(bytes.NewReader(body))
		r.mu.Lock()
		defer r.mu.Unlock()
		serve(w, request)
	}
}

// Enter puts the registry in a state of its profile, or with "" in none. Missing also deletes the repository's content.
func (r *Registry) Enter(state State) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.state = state; state == Missing {
		r.content = newContent()
	}
}

// FailOnce answers the next request of a kind with reply.
func (r *Registry) FailOnce(request Request, reply Reply) {
	r.add(event{request: request, reply: &reply})
}

// DropOnce handles the next request of a kind, and breaks the connection halfway through the response.
func (r *Registry) DropOnce(request Request) { r.add(event{request: request, drop: true}) }

// ExpireTokensAt makes all tokens and signed URLs expire before the next request of a kind.
func (r *Registry) ExpireTokensAt(request Request) { r.add(event{request: request, expire: true}) }

func (r *Registry) add(e event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, e)
}

func (r *Registry) nextEvent(kind Request) (e event) {
	if i := slices.IndexFunc(r.events, func(e event) bool { return e.request == kind }); i >= 0 {
		e, r.events = r.events[i], slices.Concat(r.events[:i], r.events[i+1:])
	}
	if e.expire {
		r.generation++
	}
	return e
}

func (r *Registry) kindOf(request *http.Request) Request {
	path := request.URL.Path
	if path == "/token" || path == "/v2/" && !r.profile.Tokens {
		return Login
	}
	resource, _, _ := strings.Cut(strings.TrimPrefix(path, "/v2/"+Path+"/"), "/")
	if request.Method == http.MethodDelete || resource == "tags" {
		r.tb.Errorf("the client sent %s %s", request.Method, path)
	}
	return Request(request.Method + " " + resource)
}

func (r *Registry) serve(w http.ResponseWriter, request *http.Request) {
	kind := r.kindOf(request)
	e := r.nextEvent(kind)
	switch rejection, isRejected := r.rejection(kind, request); {
	case e.reply != nil:
		r.reply(w, request, *e.reply)
	case isRejected:
		r.reply(w, request, rejection)
	case request.URL.Path == "/token":
		if r.state == Missing && r.profile.CreatesOnLogin && strings.Contains(request.URL.RawQuery, "push") {
			r.state = ""
		}
		_, _ = fmt.Fprintf(w, `{"token": "%d"}`, r.generation)
	case kind == GetBlob && r.profile.Redirects:
		location := fmt.Sprintf("%s%s?signature=%d&drop=%t", r.storage, request.URL.Path, r.generation, e.drop)
		http.Redirect(w, request, location, http.StatusTemporaryRedirect) //nolint:gosec // the host is that of the test's own storage
	default:
		r.forward(w, request, e.drop)
	}
}

func (r *Registry) rejection(kind Request, request *http.Request) (_ Reply, isRejected bool) {
	user, password, _ := request.BasicAuth()
	authorized := user == User && password == Password
	if r.profile.Tokens && kind != Login {
		authorized = request.Header.Get("Authorization") == fmt.Sprint("Bearer ", r.generation)
	}
	if !authorized {
		return Reply{Status: http.StatusUnauthorized, Code: "UNAUTHORIZED", Message: "authentication required"}, true
	}
	for _, fault := range r.profile.States[r.state] {
		if fault.Request == kind || fault.Request == Any && kind != Login {
			return fault.Reply, true
		}
	}
	switch path := request.URL.Path; {
	case kind == SendUpload && r.profile.SinglePatch && r.patched[path]:
		return Reply{Status: http.StatusMethodNotAllowed}, true
	case kind == SendUpload:
		r.patched[path] = true
	case kind == PutManifest && r.profile.Immutable.Status != 0 && r.fetch(path) != nil:
		return r.profile.Immutable, true
	case kind == PutManifest:
		if err := r.validate(request); err != nil {
			return Reply{Status: http.StatusBadRequest, Code: "MANIFEST_INVALID", Message: err.Error()}, true
		}
	}
	return Reply{}, false
}

func (r *Registry) serveStorage(w http.ResponseWriter, request *http.Request) {
	query := request.URL.Query()
	switch {
	case request.Header.Get("Authorization") != "":
		r.tb.Error("the client sent its login to the object storage")
	case query.Get("signature") != fmt.Sprint(r.generation):
		w.WriteHeader(http.StatusForbidden)
	default:
		r.forward(w, request, query.Get("drop") == "true")
	}
}

func (r *Registry) forward(w http.ResponseWriter, request *http.Request, drop bool) {
	recorded := httptest.NewRecorder()
	r.content.ServeHTTP(recorded, request)
	body := recorded.Body.Bytes()
	maps.Copy(w.Header(), recorded.Header())
	switch {
	case !drop:
		w.WriteHeader(recorded.Code)
		_, _ = w.Write(body)
	case len(body) == 0:
		panic(http.ErrAbortHandler)
	default:
		w.Header().Set("Content-Length", fmt.Sprint(len(body)))
		w.WriteHeader(recorded.Code)
		_, _ = w.Write(body[:len(body)/2]) // the server closes the connection after a short body
	}
}

func (r *Registry) reply(w http.ResponseWriter, request *http.Request, reply Reply) {
	switch {
	case reply.Status == 0:
		panic(http.ErrAbortHandler)
	case reply.RetryAfter != "":
		w.Header().Set("Retry-After", reply.RetryAfter)
	case reply.Status != http.StatusUnauthorized:
	case !r.profile.Tokens || r.profile.BasicChallenge && request.Header.Get("Authorization") != "":
		w.Header().Set("WWW-Authenticate", `Basic realm="registry"`)
	default:
		w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+r.Host+`/token",service="registry"`)
	}
	w.WriteHeader(reply.Status)
	if reply.Code == "" {
		_, _ = fmt.Fprintf(w, "<html>%s</html>", http.StatusText(reply.Status))
		return
	}
	failure := map[string]any{"code": reply.Code, "message": reply.Message, "detail": struct{}{}}
	if err := json.NewEncoder(w).Encode(map[string]any{"errors": []any{failure}}); err != nil {
		r.tb.Log(err)
	}
}
