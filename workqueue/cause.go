package workqueue

import (
	"strconv"
	"strings"
	"time"
)

// Cause records why a key was enqueued. The queue retains the strings without copying
// them, so they must not be substrings of a large buffer. A Cause with neither Source nor
// Event is ignored.
type Cause struct {
	// Source is the resource ("pods") or stage ("reconcile") that enqueued the key.
	Source string
	// Event is the kind of trigger. Event handlers use create, update, delete, generic, initial or
	// resync. Workers use values such as retry, requeue and requeue-after.
	Event string
	// Name names the changed object if it differs from the key's object, such as a TaskRun's pod.
	Name string
	// OldRV and NewRV are the object's resourceVersions before and after the event. A merged
	// cause has the first OldRV and the last NewRV.
	OldRV, NewRV string
	// Count is the number of merged events. Zero means 1.
	Count int
	// First and Last are when the first and last merged event reached the queue, or when a delay
	// expired. The queue overwrites both, but first passes the caller's values to its Trace hooks.
	First, Last time.Time
	// Value is data that the Trace.OnCause hook attached, such as tracing links. Only the first
	// cause of a reconcile has a Value. The queue ignores a Value set by the caller.
	Value any
}

// Others is the Event of a summary cause that counts the events beyond Config.MaxCauses.
const Others = "others"

// String formats the cause for a log line, such as "pods update tr-1-pod 7→9 ×3".
func (c Cause) String() string {
	words := make([]string, 0, 5)
	for _, w := range []string{c.Source, c.Event, c.Name} {
		if w != "" {
			words = append(words, w)
		}
	}
	if c.OldRV != "" || c.NewRV != "" {
		words = append(words, c.OldRV+"→"+c.NewRV)
	}
	if c.Count > 1 {
		words = append(words, "×"+strconv.Itoa(c.Count))
	}
	return strings.Join(words, " ")
}
