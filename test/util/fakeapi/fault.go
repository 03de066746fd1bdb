package fakeapi

import (
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/reconcile/call"
)

// A Fault is the way in which one call fails.
type Fault int

// The faults that a test can inject into an API call. The server still executes the call under LostReply and Delayed, but not under the others.
const (
	LostRequest Fault = iota + 1
	LostReply
	Conflicted
	Overloaded
	Forbidden
	BadRequest
	Garbled // the response cannot be decoded
	Delayed // the call succeeds after OnFault has run
)

// ErrLost is the error that the client gets when an injected fault drops the request or its response.
var ErrLost = errors.New("connection reset by peer")

// Begin records an API call. It returns whether the server should execute the call, and the injected error, if any.
func (s *Server) Begin(description string, body any) (apply bool, err error) {
	n := len(s.Calls)
	s.Calls, s.Bodies = append(s.Calls, description), append(s.Bodies[:n], body) // truncate Bodies to match, in case the test has cleared Calls
	if s.Faults[n] != 0 && s.OnFault != nil {
		s.OnFault()
	}
	switch s.Faults[n] {
	case LostRequest:
		return false, ErrLost
	case LostReply:
		return true, ErrLost
	case Conflicted:
		return false, Conflict("", "x")
	case Overloaded:
		return false, apierrors.NewTooManyRequests("slow down", 1)
	case Forbidden:
		denied := apierrors.NewForbidden(schema.GroupResource{}, "x", nil)
		denied.ErrStatus.Message = "not for you"
		return false, denied
	case BadRequest:
		return false, apierrors.NewBadRequest("invalid spec")
	case Garbled:
		return false, &call.UnreadableError{Err: errors.New("unexpected end of JSON input")}
	default:
		return true, nil
	}
}
