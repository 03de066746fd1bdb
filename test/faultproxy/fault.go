package faultproxy

import (
	"cmp"
	"fmt"
	"net/url"
	"strings"
	"syscall"

	"millrace/test/simulation"
	"millrace/test/simulation/apiserver"
)

// A Fault describes a failure, and the requests or watch events to inject it into.
//
// The proxy supports these fields of the embedded Verdict: RequestDelay, ResponseDelay, Reject, Lose, Hang, Kill, BytesPerSecond, Slow,
// End and Mute. The fields Lag, AsOf and Bookmarks work only in the simulated API server; set Fault.Query or Selector.Event instead.
type Fault struct {
	// On selects the requests or watch events. The zero value selects every request.
	On Selector
	// Verdict says how a selected request fails. Verdict.Fault names the fault in logs.
	apiserver.Verdict
	// Event says how a selected watch event fails. It applies only if On.Event is set.
	Event apiserver.EventVerdict
	// Drop discards the watch event instead of forwarding it to the client.
	Drop bool
	// Signal is sent to the client process at the point of the request given by Verdict.Kill. The default, SIGKILL, also aborts the request.
	Signal syscall.Signal
	// Query rewrites the request's query parameters.
	Query func(url.Values)
	// Garble rewrites a response body or a single watch event. It never receives a whole watch stream.
	Garble func([]byte) []byte
}

// A Selector matches requests or watch events. An empty field matches anything.
type Selector struct {
	Verb     string // get, list, watch, create, update, patch, delete
	Resource string // includes the subresource, as in taskruns/status
	// Namespace and Name identify the object of the request or event. A trailing * matches any suffix.
	Namespace, Name string
	// Filter is an optional extra condition on the request.
	Filter func(apiserver.Request) bool
	// Event is the type of watch event to match, such as MODIFIED, or "*" for all types. If empty, the selector matches requests instead.
	Event string
	// From and To limit the fault to a range of the matches, counted from 1 in arrival order. 0 means no limit.
	From, To int
}

// Any matches every type of watch event.
const Any = "*"

// Nth returns a Selector for only the nth match.
func (o Selector) Nth(n int) Selector {
	o.From, o.To = n, n
	return o
}

// String formats the selector, for example as "patch taskruns/status blue/a #2" or "watch pods blue/* MODIFIED #1-3".
func (o Selector) String() string {
	words := []string{cmp.Or(o.Verb, Any), cmp.Or(o.Resource, Any)}
	if o.Namespace != "" || o.Name != "" {
		words = append(words, cmp.Or(o.Namespace, Any)+"/"+cmp.Or(o.Name, Any))
	}
	if o.Filter != nil {
		words = append(words, "of some kind")
	}
	if o.Event != "" {
		words = append(words, o.Event)
	}
	switch {
	case o.From == 0 && o.To == 0:
	case o.From == o.To:
		words = append(words, fmt.Sprintf("#%d", o.From))
	case o.To == 0:
		words = append(words, fmt.Sprintf("#%d-", o.From))
	default:
		words = append(words, fmt.Sprintf("#%d-%d", max(1, o.From), o.To))
	}
	return strings.Join(words, " ")
}

// Matches reports whether the selector matches a request, ignoring From, To and Event.
func (o Selector) Matches(r apiserver.Request) bool {
	return o.stream(r) && is(o.Namespace, r.Key.Namespace) && is(o.Name, r.Key.Name)
}

// stream is like Matches but ignores the namespace and name. For a watch, those are compared with each event's object instead.
func (o Selector) stream(r apiserver.Request) bool {
	return is(o.Verb, r.Verb) && is(o.Resource, resource(r)) && (o.Filter == nil || o.Filter(r))
}

func (o Selector) event(e Event) bool {
	return o.stream(e.Watch) && (o.Event == Any || o.Event == e.Type) && is(o.Namespace, e.Key.Namespace) && is(o.Name, e.Key.Name)
}

func resource(r apiserver.Request) string {
	if r.Subresource == "" {
		return r.Resource
	}
	return r.Resource + "/" + r.Subresource
}

func is(want, have string) bool {
	if prefix, ok := strings.CutSuffix(want, "*"); ok {
		return strings.HasPrefix(have, prefix)
	}
	return want == "" || want == have
}

// IsWorkloadWrite reports whether the request writes a run, a pod or a PVC.
func IsWorkloadWrite(r apiserver.Request) bool { return simulation.IsWorkloadWrite(r) }

// An activeFault is a Fault with counts of how often it has matched and been injected.
type activeFault struct {
	Fault

	seen  int
	hits  int
	ended bool
}

func (p *activeFault) turn() bool {
	p.seen++
	hit := !p.ended && p.seen >= p.On.From && (p.On.To == 0 || p.seen <= p.On.To)
	if hit {
		p.hits++
	}
	return hit
}
