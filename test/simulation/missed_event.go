package simulation

import (
	"fmt"
	"sync"
	"time"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// withholder injects the fault that Plan.MissedEvent describes. It stalls one watch at the chosen event, and delivers later events once the watch resumes.
type withholder struct {
	plan *MissedEvent
	seed schedule.Seed
	note func(format string, args ...any)

	mu      sync.Mutex
	numbers numbering
	due     chan struct{} // closed when the watch may resume
	off     bool
	last    int // how many times the object in the delayed event had changed when the watch resumed
}

func newWithholder(p Plan, note func(string, ...any)) *withholder {
	return &withholder{plan: p.MissedEvent, seed: p.Seed, note: note, numbers: newNumbering(), due: make(chan struct{})}
}

// see numbers each committed change, and may resume the stalled watch. The watch normally resumes when the change MissedEvent.Until is delivered. If that
// change belongs to the stalled watch itself, it can never be delivered, so see resumes the watch when the change is committed.
func (b *withholder) see(e apiserver.Exchange) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c, changed := b.numbers.see(e)
	if changed && b.plan != nil && c.Resource == b.plan.Event.Resource && c == b.plan.Until {
		b.resumeLocked()
	}
}

// seeEvent returns the object change that a watch event carries, and resumes the stalled watch if the stall was waiting for this change.
func (b *withholder) seeEvent(e apiserver.Event) Change {
	b.mu.Lock()
	defer b.mu.Unlock()
	c := b.numbers.of(e)
	if b.plan != nil && e.Watch.Actor == b.plan.Actor && c == b.plan.Until {
		b.resumeLocked()
	}
	return c
}

// resume unblocks the stalled watch. It is idempotent.
func (b *withholder) resume() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.plan != nil {
		b.resumeLocked()
	}
}

func (b *withholder) resumeLocked() {
	if !b.off {
		b.off, b.last = true, b.numbers.count[object{b.plan.Event.Resource, b.plan.Event.Key}]
		close(b.due)
	}
}

// hides blocks on the watch event that Plan.MissedEvent selects, until the stalled watch resumes. Its verdict tells the server to skip the versions of that
// object that became outdated during the stall. due is false for unaffected events.
func (b *withholder) hides(e apiserver.Event) (v apiserver.EventVerdict, due bool) {
	u := b.plan
	if u == nil || e.Initial || e.Type == "BOOKMARK" || e.Watch.Actor != u.Actor || e.Watch.Resource != u.Event.Resource {
		return v, false
	}
	b.mu.Lock()
	c, off, last := b.numbers.of(e), b.off, b.last
	b.mu.Unlock()
	switch {
	case c == u.Event && !off:
		b.wait()
	case c.Key != u.Event.Key || c.Nth <= u.Event.Nth || c.Nth > last:
		return v, false
	}
	return apiserver.EventVerdict{Skip: true}, true
}

// noteWithheldf counts a withheld event as a fault and adds a line to the timeline.
func (w *World) noteWithheldf(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.facts.Faults["a change kept from a process"]++
	w.lines.note(w.now(), fmt.Sprintf(format, args...))
}

func (b *withholder) wait() {
	b.note("⚡ %s is kept from %s", b.plan.Event, b.plan.Actor)
	limit := time.NewTimer(maxWithholdTime + b.draw("limit"))
	defer limit.Stop()
	select {
	case <-b.due:
	case <-limit.C:
		b.resume()
	}
	sleep(b.draw("released")) // let the goroutine that resumed the watch run first, to keep the order deterministic
	b.note("⚡ the watch of %s goes on", b.plan.Event.Resource)
}

func (b *withholder) draw(what string) time.Duration {
	return b.seed.Between(200*time.Microsecond, 5*time.Millisecond, "blindfold", what)
}
