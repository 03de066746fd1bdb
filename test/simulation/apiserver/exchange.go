package apiserver

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// A Request identifies an API request uniquely within a simulation.
type Request struct {
	Actor       string // the sender; a restarted process has a new name
	Verb        string // get, list, watch, create, update, patch, delete
	Group       string
	Resource    string
	Subresource string
	Key         types.NamespacedName
	OnlyName    string // for a list or watch: the metadata.name field selector
	Labels      string // for a namespaced list or watch: the label selector
	Continues   bool   // for a list: it has a continue token
	Initial     bool   // for a watch: it sets sendInitialEvents
	Nth         int    // 1 for the first of several identical requests, 2 for the second, and so on
}

// String names the request in the simulation's log. The name also seeds the request's random delays and faults,
// so changing the format changes the course of every simulation.
func (r Request) String() string {
	path := r.Resource
	if r.Key.Namespace != "" {
		path += "/" + r.Key.Namespace
	}
	if r.Key.Name != "" {
		path += "/" + r.Key.Name
	}
	if r.Subresource != "" {
		path += "/" + r.Subresource
	}
	if r.OnlyName != "" {
		path += "?" + r.OnlyName
	}
	verb := r.Verb
	switch {
	case r.Continues:
		verb = "list on"
	case r.Initial:
		verb = "list and watch"
	}
	return r.Actor + " " + verb + " " + path + " #" + strconv.Itoa(r.Nth)
}

// IsWrite reports whether the verb is create, update, patch or delete.
func (r Request) IsWrite() bool {
	switch r.Verb {
	case "create", "update", "patch", "delete":
		return true
	default:
		return false
	}
}

// An Exchange is a request and its outcome. The server reports a write when it commits or rejects it, and a read when
// it responds.
type Exchange struct {
	Request

	Sent   time.Time // when the server received the request
	At     time.Time // when the server acted
	Code   int       // HTTP status, even if the response was lost; 0 if the server never acted
	Reason string    // status reason of an error response
	// Message is the error message of a rejected write.
	Message string
	// Owner is the UID of the object's controlling owner. It is set only for a rejected create request.
	Owner types.UID
	// Fault names the injected fault, if any.
	Fault string
	// Lost is true if the response never reached the client.
	Lost bool

	// Body is the body of a patch request.
	Body []byte
	// UID and ResourceVersion are the write's preconditions.
	UID             types.UID
	ResourceVersion string

	// Before and After are the object's states before and after a committed write. Before is nil for a create, and After is nil for a removal.
	Before, After *Object
}

// Committed reports whether the request changed the store.
func (e Exchange) Committed() bool { return e.Before != e.After }

// String formats the request and its outcome as one log line, without a timestamp.
func (e Exchange) String() string {
	var s strings.Builder
	s.WriteString(e.Request.String())
	if e.Code == 0 {
		s.WriteString(" → nothing done")
	} else {
		fmt.Fprintf(&s, " → %d", e.Code)
	}
	if e.Reason != "" {
		s.WriteString(" " + e.Reason)
	}
	if e.Committed() && e.After != nil {
		fmt.Fprintf(&s, " @%d", e.After.version)
	}
	if e.Lost {
		s.WriteString(", answer lost")
	}
	if e.Fault != "" {
		s.WriteString("  ⚡ " + e.Fault)
	}
	return s.String()
}
