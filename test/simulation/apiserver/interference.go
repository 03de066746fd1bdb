package apiserver

import (
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Interference chooses the latencies and faults of requests and watch events. The server calls it concurrently, without
// holding its lock.
type Interference interface {
	// Request is called once for each request.
	Request(Request) Verdict
	// Event is called once for each watch event.
	Event(Event) EventVerdict
}

// A Phase is a point in the handling of a request.
type Phase int

// The phases at which a connection can be lost or the client killed.
const (
	Never Phase = iota
	BeforeActing
	BeforeResponse
	AfterResponse
)

// A Verdict specifies the latency and faults of a request. The zero value means no delay and no fault.
type Verdict struct {
	// Fault is the name of the injected fault in logs and statistics, or empty.
	Fault string
	// RequestDelay and ResponseDelay are the network latencies to and from the server.
	RequestDelay, ResponseDelay time.Duration
	// Reject, if set, is returned instead of executing the request.
	Reject *apierrors.StatusError
	// Lose is the phase of the request at which the connection breaks. If Hang is true, the connection hangs instead of breaking.
	Lose Phase
	Hang bool
	// Kill is the phase at which the client process is killed. It sends and receives nothing afterwards.
	Kill Phase
	// Late simulates a request that is still in transit when its client is killed. The server executes the request
	// after this delay, or drops the request if Late is zero.
	Late time.Duration
	// BytesPerSecond throttles the response while Slow returns true. Zero means no limit.
	BytesPerSecond int
	Slow           func() bool
	// Lag serves a list from this many resourceVersions ago, if the request allows stale data.
	Lag int
	// AsOf, if not zero, serves a list at this resourceVersion even if the request requires newer data.
	AsOf uint64
	// End, if set, makes the server terminate a watch immediately after accepting it.
	End WatchEnd
	// Mute accepts a watch but never sends an event.
	Mute bool
	// Bookmarks selects the watch's bookmark behaviour.
	Bookmarks Bookmarks
	// Corrupt damages one item of a list response. Item is its index, modulo the list's length.
	Corrupt Corruption
	Item    int
}

// Bookmarks specifies how a watch sends bookmark events. Normally it sends one per minute.
type Bookmarks int

// The bookmark behaviours of a watch.
const (
	NormalBookmarks Bookmarks = iota
	NoBookmarks
	OldBookmarks  // always carry the resourceVersion at which the watch started
	LateBookmarks // delayed, sometimes beyond the client's timeout
)

// An Event is a watch event that the server is about to send.
type Event struct {
	Watch   Request
	N       int    // 1-based position in this watch
	Type    string // ADDED, MODIFIED, DELETED, BOOKMARK
	Object  *Object
	Before  *Object // for MODIFIED: the previous version
	Initial bool    // part of the watch's initial list of objects, or the bookmark that ends that list
}

// An EventVerdict specifies the latency and faults of a watch event. The zero value means no delay and no fault.
type EventVerdict struct {
	Fault string
	Delay time.Duration
	// Skip drops the event if the object changes again while the event is delayed.
	// After a dropped ADDED event, the object's next MODIFIED event is sent as ADDED.
	Skip bool
	// Twice sends the event twice.
	Twice bool
	// Older sends the object's previous version after the event.
	Older bool
	// Corrupt damages the object in the event.
	Corrupt Corruption
	// End ends the watch instead of sending the event.
	End WatchEnd
}

// Arrives reports whether the client receives a readable object.
func (v EventVerdict) Arrives() bool {
	return v.End == StayOpen && (v.Corrupt == Intact || v.Corrupt >= UnknownFields)
}

// WatchEnd is how a watch ends.
type WatchEnd int

// The ways in which the server can end a watch.
const (
	StayOpen WatchEnd = iota
	Close
	CloseMidEvent // drop the connection after half of an event
	Reset
	Expire // an ERROR event with 410
	StopSending
)

// NoFaults is an Interference without latency or faults.
type NoFaults struct{}

// Request lets every request pass.
func (NoFaults) Request(Request) Verdict { return Verdict{} }

// Event lets every event pass.
func (NoFaults) Event(Event) EventVerdict { return EventVerdict{} }
