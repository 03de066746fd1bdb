package faultproxy

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// An Exchange records a request and its outcome. A watch is recorded on arrival and ends when its stream closes.
type Exchange struct {
	apiserver.Request

	Sent  time.Time // when the proxy received the request
	Ended time.Time // when the response was completed or aborted; zero while in flight
	Code  int       // the HTTP status from the server or the proxy; 0 if there was no response
	Fault string    // the name of the injected fault, if any
	// Lost is true if the client did not receive the whole response.
	Lost bool
	// Events counts the watch events that were forwarded to the client.
	Events int
	// Error is true if the API server itself sent an ERROR watch event.
	Error bool

	// Body is the request body. It is recorded only for patches.
	Body []byte
	// UID and ResourceVersion are the preconditions of a write.
	UID             types.UID
	ResourceVersion string
	// Version is the object's resourceVersion after a write.
	Version string
}

// Committed reports whether the request is a write that the server applied.
func (e Exchange) Committed() bool { return e.IsWrite() && e.Code >= 200 && e.Code < 300 }

// String formats the exchange as one log line, without a timestamp.
func (e Exchange) String() string {
	var s strings.Builder
	s.WriteString(e.Request.String())
	switch {
	case e.Code != 0:
		fmt.Fprintf(&s, " → %d", e.Code)
	case e.Ended.IsZero():
		s.WriteString(" → …")
	default:
		s.WriteString(" → no answer")
	}
	if e.Verb == "watch" && e.Code == 200 {
		fmt.Fprintf(&s, ", %d events", e.Events)
	}
	if e.Lost {
		s.WriteString(", lost")
	}
	if !e.Ended.IsZero() {
		fmt.Fprintf(&s, " (%d ms)", e.Ended.Sub(e.Sent).Milliseconds())
	}
	if e.Fault != "" {
		s.WriteString("  ⚡ " + e.Fault)
	}
	return s.String()
}
