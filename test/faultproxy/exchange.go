package faultproxy

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

// A Request identifies a call to the Kubernetes API.
type Request struct {
	Verb     string // get, list, watch, create, update, patch or delete
	Resource string // includes the subresource, as in taskruns/status; the path, for a request such as /version
	// Namespace and Name come from the path, so a create has no name.
	Namespace, Name string
}

// An Exchange records a request and its outcome.
type Exchange struct {
	Request

	Sent  time.Time // when the proxy received the request
	Code  int       // the API server's HTTP status, or 0 if it has not responded
	Patch []byte    // the body of a patch
}

// IsWrite reports whether the request changes an object.
func (r Request) IsWrite() bool { return r.Verb != "get" && r.Verb != "list" && r.Verb != "watch" }

// Committed reports whether the request is a write that the server applied.
func (e Exchange) Committed() bool { return e.IsWrite() && e.Code >= 200 && e.Code < 300 }

// String formats the exchange as one log line, without a timestamp.
func (e Exchange) String() string {
	return fmt.Sprintf("%s %s %s/%s → %d", e.Verb, e.Resource, e.Namespace, e.Name, e.Code)
}

// parseRequest derives the verb, resource and object from a request's method and URL.
func parseRequest(r *http.Request) Request {
	parsed := Request{Verb: strings.ToLower(r.Method), Resource: r.URL.Path}
	segments := strings.Split(strings.Trim(r.URL.Path, "/"), "/")
	switch {
	case len(segments) > 2 && segments[0] == "api":
		segments = segments[2:]
	case len(segments) > 3 && segments[0] == "apis":
		segments = segments[3:]
	default:
		return parsed
	}
	if len(segments) > 2 && segments[0] == "namespaces" {
		parsed.Namespace, segments = segments[1], segments[2:]
	}
	parsed.Resource = segments[0]
	if len(segments) > 1 {
		parsed.Name = segments[1]
	}
	if len(segments) > 2 {
		parsed.Resource += "/" + segments[2]
	}
	switch {
	case r.Method == http.MethodPost:
		parsed.Verb = "create"
	case r.Method == http.MethodPut:
		parsed.Verb = "update"
	case r.URL.Query().Has("watch"):
		parsed.Verb = "watch"
	case r.Method == http.MethodGet && parsed.Name == "":
		parsed.Verb = "list"
	}
	return parsed
}
