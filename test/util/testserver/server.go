// Package testserver runs the simulated API server (test/simulation/apiserver) for one unit test.
//
//	s := testserver.Start(t, apiserver.Config{})
//	s.Apply("taskruns/ci/build", `status: {podName: p}`)
//	s.Forbid("/pods/p/log$")
//	client := kubernetes.NewForConfigOrDie(s.Config())
//
// Connections are in memory, so the server also works in a testing/synctest bubble. If a test needs something that is not simulated, such as a
// subresource or a malformed response, register a handler with [Server.Handle].
package testserver

import (
	"context"
	"encoding/json"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/test/simulation/apiserver"
)

// A Server is the model API server, with a test's own handlers in front of it.
type Server struct {
	*apiserver.Server
	*Listener

	// Model is the simulated API server's own handler, which bypasses the handlers registered with Handle. A test may wrap it before the first request.
	Model http.Handler

	tb testing.TB

	mu       sync.Mutex
	routes   []*route // the newest first
	requests []string
}

type route struct {
	pattern *regexp.Regexp
	handler http.Handler
}

// Start runs a server with an empty store until the test ends.
func Start(tb testing.TB, cfg apiserver.Config) *Server {
	tb.Helper()
	s := &Server{Server: apiserver.New(cfg), tb: tb}
	s.Model, s.Listener = s.Connect("test"), Serve(tb, s)
	return s
}

// Go calls run in a goroutine. Use it for a client of the server, such as a controller. When the test ends, run's context is cancelled
// and the test waits for run to return. If run returns an error, the test fails.
func (s *Server) Go(run func(context.Context) error) {
	done := make(chan error, 1)
	go func() { done <- run(s.tb.Context()) }()
	s.tb.Cleanup(func() {
		if err := <-done; err != nil {
			s.tb.Errorf("a client of the server returned %v, want nil", err)
		}
	})
}

// ServeHTTP records a request, and passes it to the newest handler that matches it, or else to the model.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	handler := s.Model
	s.mu.Lock()
	s.requests = append(s.requests, r.Method+" "+r.URL.RequestURI())
	if i := slices.IndexFunc(s.routes, func(each *route) bool { return each.pattern.MatchString(r.Method + " " + r.URL.Path) }); i >= 0 {
		handler = s.routes[i].handler
	}
	s.mu.Unlock()
	handler.ServeHTTP(w, r)
}

// TakeRequests returns the requests received since TakeRequests was last called, each as "METHOD /PATH?QUERY".
func (s *Server) TakeRequests() (requests []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	requests, s.requests = s.requests, nil
	return requests
}

// Handle routes matching requests to handler. The pattern is an unanchored regular expression, and is matched against "METHOD /PATH".
// Calling the returned function removes the route.
func (s *Server) Handle(pattern string, handler http.HandlerFunc) (remove func()) {
	added := &route{regexp.MustCompile(pattern), handler}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.routes = slices.Insert(s.routes, 0, added)
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.routes = slices.DeleteFunc(s.routes, func(each *route) bool { return each == added })
	}
}

// Fail is like Handle, and answers the requests with an error.
func (s *Server) Fail(pattern string, err *apierrors.StatusError) (remove func()) {
	return s.Handle(pattern, func(w http.ResponseWriter, _ *http.Request) { WriteError(w, err) })
}

// Forbid is like Fail, with 403 Forbidden and the message "no RBAC rule".
func (s *Server) Forbid(pattern string) (remove func()) {
	return s.Fail(pattern, &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusForbidden, Reason: metav1.StatusReasonForbidden, Message: "no RBAC rule",
	}})
}

// Apply merges YAML documents into the object at path, and creates the object if necessary. path is "RESOURCE/NAMESPACE/NAME" or "RESOURCE/NAME".
// As with [apiserver.Server.Put], the documents may set any field, such as the status or the UID.
func (s *Server) Apply(path string, documents ...string) {
	s.tb.Helper()
	resource, key := parsePath(path)
	object := []byte("{}")
	if stored, exists := s.Object(resource, key); exists {
		object = stored.JSON()
	}
	identity := `metadata: {namespace: "` + key.Namespace + `", name: "` + key.Name + `"}`
	for _, document := range append(slices.Clone(documents), identity) {
		patch, err := yaml.YAMLToJSON([]byte(document))
		if err == nil {
			object, err = jsonpatch.MergePatch(object, patch)
		}
		if err != nil {
			s.tb.Fatalf("apply %s to %s: %v", document, path, err)
		}
	}
	s.Put(resource, json.RawMessage(object))
}

// Delete removes the object "RESOURCE/NAMESPACE/NAME" or "RESOURCE/NAME" at once, if it exists.
func (s *Server) Delete(path string) { s.Remove(parsePath(path)) }

func parsePath(path string) (resource string, key types.NamespacedName) {
	resource, key.Name, _ = strings.Cut(path, "/")
	if namespace, name, namespaced := strings.Cut(key.Name, "/"); namespaced {
		key = types.NamespacedName{Namespace: namespace, Name: name}
	}
	return resource, key
}

// WriteJSON sends an object with the status 200.
func WriteJSON(w http.ResponseWriter, object any) { write(w, http.StatusOK, object) }

// WriteError sends an error as the API server does.
func WriteError(w http.ResponseWriter, err *apierrors.StatusError) {
	status := err.Status()
	status.APIVersion, status.Kind = "v1", "Status"
	write(w, int(status.Code), status)
}

func write(w http.ResponseWriter, code int, object any) {
	raw, err := json.Marshal(object)
	if err != nil {
		panic(err)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = w.Write(raw) // the client reports an incomplete response
}
