package workqueue

import (
	"math"
	"slices"
	"time"
	"unique"
)

// delayCause is why a key is delayed. The zero value means that there is no cause.
type delayCause struct {
	cause      unique.Handle[Cause] // interned, because in an outage all keys back off for the same few reasons
	traceValue any                  // data from Trace.OnCause
}

func (d delayCause) isSet() bool { return d.cause != unique.Handle[Cause]{} }

// expiringAt returns the cause as it is reported for a delay that ends at due.
func (d delayCause) expiringAt(due time.Time) Cause {
	c := d.cause.Value()
	c.First, c.Last, c.Value = due, due, d.traceValue
	return c
}

// recordCauseLocked records why a key was enqueued. The cause of a delay or backoff goes in e.delayCause, because Get reports
// it only if the delay expires. The argument rescheduled says whether the request changed the key's state or due time.
func (q *Queue[K]) recordCauseLocked(e *keyEntry[K], request schedule, c Cause, rescheduled bool, now time.Time) {
	if c.Event == "" && c.Source == "" {
		return
	}
	c.Count, c.First, c.Last, c.Value = min(max(c.Count, 1), math.MaxInt32), time.Time{}, time.Time{}, nil
	if request.state == Ready {
		c.First, c.Last = now, now
		e.causes = appendCause(e.causes, c, q.cfg.MaxCauses)
	} else if rescheduled {
		e.delayCause = delayCause{cause: unique.Make(c)}
	}
}

// appendCause appends c, or merges it into a cause with the same source, event and name. The last
// of limit causes is an Others cause, which counts all further events.
func appendCause(causes []Cause, c Cause, limit int) []Cause {
	i := slices.IndexFunc(causes, func(known Cause) bool {
		return known.Event == c.Event && known.Source == c.Source && known.Name == c.Name
	})
	if i < 0 && len(causes) >= limit-1 {
		c = Cause{Event: Others, Count: c.Count, First: c.First, Last: c.Last}
		if len(causes) == limit {
			i = limit - 1
		}
	}
	if i < 0 {
		return append(causes, c)
	}
	merged := &causes[i]
	merged.Count += min(c.Count, math.MaxInt32-merged.Count)
	merged.Last = c.Last
	if c.NewRV != "" {
		merged.NewRV = c.NewRV
	}
	return causes
}

func (q *Queue[K]) dropCausesLocked(causes *[]Cause) {
	if len(*causes) > 0 {
		q.traceReleaseLocked((*causes)[0].Value)
	}
	*causes = nil
}

func (q *Queue[K]) dropDelayCauseLocked(e *keyEntry[K]) {
	q.traceReleaseLocked(e.delayCause.traceValue)
	e.delayCause = delayCause{}
}
