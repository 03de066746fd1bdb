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

// see is called for each API request, and numbers each committed change. It also resumes the stalled watch as soon as MissedEvent.Until is committed, if that
// change would arrive on the stalled watch itself. In all other cases, seeEvent resumes the watch.
func (b *withholder) see(e apiserver.Exchange) {
	b.mu.Lock()
	defer b.mu.Unlock()
	c, changed := b.numbers.see(e)
	if changed && b.plan != nil && c.Resource == b.plan.Event.Resource && c == b.plan.Until {
		b.resumeLocked()
	}
}

// seeEvent returns the Change that a watch event carries. It resumes the stalled watch when the process MissedEvent.Actor gets the change MissedEvent.Until.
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

// hides reports whether the server must skip a watch event, and returns the verdict that says so. It skips MissedEvent.Event, after blocking until the stalled
// watch resumes. It also skips the changes that were made to the same object during the stall.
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
