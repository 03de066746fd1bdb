package server

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"millrace/bench/objects"
	"millrace/wire"
)

// A Replay configures a stream of watch events for many concurrent TaskRuns and their pods. Each run repeats a recorded run at its original speed.
type Replay struct {
	Runs int `json:"runs"`
	// Window is the replay's duration. Each run starts at a random time, early enough to complete. Runs longer than Window are left out.
	Window time.Duration `json:"window"`
}

// An Event is one watch event of a replay.
type Event struct {
	// At is the time since Begin.
	At       time.Duration
	Resource Resource
	Version  uint64

	run   objects.Run
	state int
}

// Object returns the event's encoded object.
func (e Event) Object(f wire.Format) []byte {
	return Spec{Resource: e.Resource}.append(nil, e.run, f, e.state, e.Version)
}

func (e Event) frame(f wire.Format) []byte {
	if e.state == 0 {
		return appendEvent(nil, f, "ADDED", e.Object(f))
	}
	return appendEvent(nil, f, "MODIFIED", e.Object(f))
}

// Schedule returns the replay's watch events for both TaskRuns and pods, sorted by time. Each server sends only the events of its own resource.
func (s Spec) Schedule() ([]Event, error) {
	m, err := objects.New(s.Seed, objects.Measured)
	if err != nil {
		return nil, err
	}
	var events []Event
	random := rand.New(rand.NewPCG(s.Seed, 0))
	for i, runs := s.Objects, 0; runs < s.Replay.Runs; i++ { // the initial list already uses the runs numbered below s.Objects
		run := m.WithPod(i)
		writes := run.Lifecycle()
		slack := s.Replay.Window - writes[len(writes)-1].At
		if slack <= 0 {
			continue
		}
		runs++
		start := time.Duration(random.Int64N(int64(slack)))
		for _, w := range writes {
			e := Event{At: start + w.At, Resource: TaskRuns, run: run, state: w.State}
			if w.Pod {
				e.Resource = Pods
			}
			events = append(events, e)
		}
	}
	slices.SortStableFunc(events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	for i := range events {
		events[i].Version = s.listVersion() + uint64(i) + 1
	}
	return events, nil
}

// Play calls do(i) when times[i] has elapsed, for each i in order.
func Play(ctx context.Context, times []time.Duration, do func(i int) error) error {
	start, timer := time.Now(), time.NewTimer(0)
	defer timer.Stop()
	for i, at := range times {
		if wait := at - time.Since(start); wait > 0 {
			timer.Reset(wait)
			select {
			case <-timer.C:
			case <-ctx.Done():
				return ctx.Err()
			}
		}
		if err := do(i); err != nil {
			return err
		}
	}
	return nil
}

// encodeReplay prepares the replay's events for the handler's resource.
func (h *handler) encodeReplay() error {
	events, err := h.spec.Schedule()
	for _, e := range events {
		if e.Resource != h.spec.Resource {
			continue
		}
		for f, responses := range h.bytes {
			responses.events, responses.times = append(responses.events, e.frame(f)), append(responses.times, e.At)
		}
	}
	return err
}
