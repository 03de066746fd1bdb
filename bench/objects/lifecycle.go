package objects

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/wire"
)

// A Write is one recorded version of a run or of its pod.
type Write struct {
	// At is the time since the run's creation.
	At  time.Duration
	Pod bool
	// State selects the recorded version of the object. Pass it to AppendPod if Pod is true, and to AppendRun otherwise.
	State int

	version uint64 // the recorded resourceVersion
	second  int64  // the newest timestamp in the object, in Unix time
}

// Lifecycle returns the updates of the run and of its pod, in the order in which they were recorded. The caller must not modify the result.
//
// The recorded watch events have no arrival times, so each Write takes its time from the object's newest timestamp, including those in managedFields.
// Timestamps are whole seconds, so Writes with the same timestamp are spread evenly across that second.
func (r Run) Lifecycle() []Write { return r.shape.lifecycle() }

func (s *shape) writes() (writes []Write) {
	for i, run := range s.recorded.runs {
		writes = append(writes, newWrite(run, s.runs[i].raw, false, i))
	}
	for i, pod := range s.recorded.pods {
		writes = append(writes, newWrite(pod, s.pods[wire.JSON][i].raw, true, i))
	}
	return writes
}

func newWrite(o metav1.Object, encoded []byte, pod bool, state int) Write {
	w := Write{Pod: pod, State: state}
	w.version, _ = strconv.ParseUint(o.GetResourceVersion(), 10, 64) // runs and pods were recorded from one etcd, so their versions are comparable
	for _, text := range instants.FindAll(encoded, -1) {
		if at, err := time.Parse(time.RFC3339, string(text)); err == nil {
			w.second = max(w.second, at.Unix())
		}
	}
	return w
}

// paced sorts the writes by resourceVersion and sets each write's At field. Writes from the same second are spread evenly across that second.
func paced(writes []Write) []Write {
	slices.SortStableFunc(writes, func(a, b Write) int { return cmp.Compare(a.version, b.version) })
	for rest := writes; len(rest) > 0; {
		n := slices.IndexFunc(rest, func(w Write) bool { return w.second > rest[0].second })
		if n < 0 {
			n = len(rest)
		}
		for i := range n {
			rest[i].At = time.Duration(rest[0].second-writes[0].second)*time.Second + time.Duration(i)*time.Second/time.Duration(n)
		}
		rest = rest[n:]
	}
	return writes
}
